/** One message: its parts, what can be done with it, and its own page. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {live} from './lib/lit-html/directives/live.js';
import {link} from './address.js';
import {read, whole} from './content.js';
import {chosen, problems} from './converters.js';
import {askFor, say} from './dialog.js';
import {redraw} from './draw.js';
import {size, time} from './figures.js';
import {ask, bytesAt, get, path} from './platform.js';
import {copy, save} from './transfer.js';
import {View, trail} from './view.js';

/** A page of a topic's messages, read by the converters that were chosen for it. @param query empty values are left out */
export async function fetchMessages(topic, query) {
  const at = `${path('console', 'data', 'topics', topic, 'records')}?${new URLSearchParams(Object.entries(query).filter(([, value]) => value !== ''))}`;
  const converters = chosen(topic);
  const {records, ...page} = await (Object.keys(converters).length ? ask('POST', at, converters) : get(at));
  return {page, records: records.map(record => ({...record, topic, id: `${record.partition}:${record.offset}`,
    key: read(record.key, record.key_size), value: read(record.value, record.value_size), isRaw: false}))};
}

async function fetchMessage(topic, partition, offset) {
  const {page, records: [record]} = await fetchMessages(topic, {partition, from: 'offset', value: offset, limit: 1});
  if (String(record?.offset) !== String(offset)) {
    // That route's error says why it is missing.
    await get(stored({topic, partition, offset}));
    throw new Error(`Offset ${offset} could not be read; reload the page.`);
  }
  return {page, record};
}

const stored = ({topic, partition, offset}, ...more) => path('console', 'data', 'topics', topic, 'records', partition, offset, ...more);
const linkTo = ({topic, partition, offset}) => link('topics', topic, 'messages', partition, offset);
const fileName = ({topic, partition, offset}, end) => `${topic}-${partition}-${offset}.${end}`;
const isConverted = (record, part) => record[`${part}_problem`] === '';
const asJson = async record => `${JSON.stringify(await get(stored(record)))}\n`;

export class Message extends View {
  #topic;
  #title;
  #found = null;

  constructor(topic, partition, offset) {
    super();
    this.#topic = topic;
    this.#title = `Partition ${partition}, offset ${offset}`;
    this.attempt(async () => {
      this.#found = await fetchMessage(topic, partition, offset);
    });
  }

  draw() {
    const {page, record} = this.#found ?? {};
    return html`<header>${trail(['Topics', '#/topics'], [this.#topic, link('topics', this.#topic)], [this.#title])}</header>${this.trouble()}
      ${record ? html`${problems(page.converters, [record])}<p>Timestamp <time>${time(record.time)}</time> <small>${record.time}</small></p>
        <div class="message">${parts(record, false)}</div>` : nothing}`;
  }
}

/** A button whose result or error is announced. @param {() => Promise<string|void>} action */
function button(text, action) {
  return html`<button type="button" class="small" @click=${() => action().then(say, failed => say(`${text} failed: ${failed.message}`))}>${text}</button>`;
}

const copyButton = (text, content) => button(text, async () => {
  await copy(await content());
  return 'Copied.';
});

/** @param {boolean} isInList where long values are cut */
export function parts(record, isInList) {
  return html`<div class="parts"><p class="tools">
      <button type="button" class="small" @click=${() => resend(record)}>Resend</button>
      ${copyButton('Copy as JSON', () => asJson(record))}
      ${button('Download as JSON', async () => save(fileName(record, 'jsonl'), [await asJson(record)]))}
      ${copyButton('Copy link', () => new URL(linkTo(record), location.href).href)}
      ${isInList ? html`<a href=${linkTo(record)}>Open</a>` : nothing}
      ${[record.key.kind, record.value.kind].includes('json') ? html`<label class="switch"><input type="checkbox" .checked=${record.isRaw} @change=${event => {
        record.isRaw = event.target.checked;
        redraw();
      }}> Raw</label>` : nothing}</p>
    ${part(record, 'value', 'Value', isInList)}${record.key.kind === 'none' ? nothing : part(record, 'key', 'Key', isInList)}
    ${record.headers.length ? html`<section><h2>Headers</h2><dl>${record.headers.map(header)}</dl></section>` : nothing}</div>`;
}

function header({name, value, size: length}) {
  const content = read(value, length);
  return html`<dt>${name}</dt><dd class=${content.kind === 'none' ? 'none' : nothing}>${content.text}${content.isCut ? ` … (${size(length)})` : ''}</dd>`;
}

function part(record, name, title, isInList) {
  const content = record[name];
  if (content.kind === 'none') {
    return html`<section><h2>${title} <small>null (tombstone)</small></h2></section>`;
  }
  const length = size(record[isConverted(record, name) ? `${name}_bytes` : `${name}_size`]);
  return html`<section><div class="tools"><h2>${title} <small>${content.kind}${isConverted(record, name) ? ' by its converter' : ''}, ${length}</small></h2>
      ${content.kind === 'bytes' ? nothing : copyButton(`Copy ${name}`, () => wholeText(record, name))}
      ${button(`Download ${name}`, async () => save(fileName(record, name), [await bytesAt(stored(record, name))]))}</div>
    ${whole(content, record.isRaw)}
    ${content.isCut ? html`<p class="hint">The first ${size(content.bytes.length)}. ${isInList ? html`<a href=${linkTo(record)}>Open the message</a> or download`
      : 'Download'} the ${name} for all of it.</p>` : nothing}</section>`;
}

async function wholeText(record, name) {
  const content = record[name].isCut ? (await fetchMessage(record.topic, record.partition, record.offset)).record[name] : record[name];
  if (content.isCut || content.kind === 'bytes') {
    throw new Error(`the ${name} is ${content.isCut ? 'too large' : 'not text'}; download it.`);
  }
  return content.source;
}

function resend(record) {
  let topic = record.topic;
  /** Null until the user types one. In its own topic a message stays in its partition, since its producer may have hashed the key in another way. */
  let partition = null;
  askFor({
    title: `Resend offset ${record.offset}`, act: 'Resend',
    body: () => html`<p>Produces a ${record.value.kind === 'none' ? 'tombstone with the same key' : 'message with the same key, value'} and headers, and a new timestamp.</p>
      <label>Topic <input name="topic" required autocomplete="off" autofocus value=${record.topic} @input=${event => {
        topic = event.target.value.trim();
        redraw();
      }}></label>
      <label>Partition <input name="partition" type="number" min="0" placeholder="by key"
        .value=${live(partition ?? (topic === record.topic ? String(record.partition) : ''))} @input=${event => {
          partition = event.target.value;
        }}></label>`,
    action: async () => {
      const target = partition ?? (topic === record.topic ? record.partition : '');
      const sent = await ask('POST', stored(record, 'copies'), {topic, partition: target === '' ? null : Number(target)});
      return `Sent to ${sent.topic}, partition ${sent.partition}, at offset ${sent.offset}.`;
    },
  });
}
