/** One message: its parts, its actions and its detail page. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {live} from './lib/lit-html/directives/live.js';
import {link} from './address.js';
import {read, renderContent} from './content.js';
import {selectedConverters, converterErrors} from './converters.js';
import {openDialog, showToast} from './dialog.js';
import {redraw} from './draw.js';
import {size, time} from './figures.js';
import {request, getBlob, get, path} from './platform.js';
import {copy, save} from './transfer.js';
import {View, breadcrumbs} from './view.js';

/**
 * Fetches a page of a topic's messages with the selected converters.
 *
 * @param query empty values are omitted
 */
export async function fetchMessages(topic, query) {
  const url = `${path('console', 'data', 'topics', topic, 'records')}?${new URLSearchParams(Object.entries(query).filter(([, value]) => value !== ''))}`;
  const converters = selectedConverters(topic);
  const {records, ...page} = await (Object.keys(converters).length ? request('POST', url, converters) : get(url));
  return {page, records: records.map(record => ({...record, topic, id: `${record.partition}:${record.offset}`,
    key: read(record.key, record.key_size), value: read(record.value, record.value_size), isRaw: false}))};
}

async function fetchMessage(topic, partition, offset) {
  const {page, records: [record]} = await fetchMessages(topic, {partition, from: 'offset', value: offset, limit: 1});
  if (String(record?.offset) !== String(offset)) {
    // This route's error explains why the record is missing.
    await get(recordPath({topic, partition, offset}));
    throw new Error(`Offset ${offset} could not be read; reload the page.`);
  }
  return {page, record};
}

const recordPath = ({topic, partition, offset}, ...more) => path('console', 'data', 'topics', topic, 'records', partition, offset, ...more);
const linkTo = ({topic, partition, offset}) => link('topics', topic, 'messages', partition, offset);
const fileName = ({topic, partition, offset}, extension) => `${topic}-${partition}-${offset}.${extension}`;
const isConverted = (record, part) => record[`${part}_problem`] === '';
const asJson = async record => `${JSON.stringify(await get(recordPath(record)))}\n`;

export class Message extends View {
  #topic;
  #title;
  #result = null;

  constructor(topic, partition, offset) {
    super();
    this.#topic = topic;
    this.#title = `Partition ${partition}, offset ${offset}`;
    this.attempt(async () => {
      this.#result = await fetchMessage(topic, partition, offset);
    });
  }

  draw() {
    const {page, record} = this.#result ?? {};
    return html`<header>${breadcrumbs(['Topics', '#/topics'], [this.#topic, link('topics', this.#topic)], [this.#title])}</header>${this.statusMessage()}
      ${record ? html`${converterErrors(page.converters, [record])}<p>Timestamp <time>${time(record.time)}</time> <small>${record.time}</small></p>
        <div class="message">${parts(record, false)}</div>` : nothing}`;
  }
}

/** A button whose result or error is announced. @param {() => Promise<string|void>} action */
function button(text, action) {
  return html`<button type="button" class="small" @click=${() => action().then(showToast, error => showToast(`${text} failed: ${error.message}`))}>${text}</button>`;
}

const copyButton = (text, content) => button(text, async () => {
  await copy(await content());
  return 'Copied.';
});

/** @param {boolean} isInList whether this is the list view, which truncates long values */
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
  return html`<dt>${name}</dt><dd class=${content.kind === 'none' ? 'none' : nothing}>${content.text}${content.isTruncated ? ` … (${size(length)})` : ''}</dd>`;
}

function part(record, name, title, isInList) {
  const content = record[name];
  if (content.kind === 'none') {
    return html`<section><h2>${title} <small>null (tombstone)</small></h2></section>`;
  }
  const length = size(record[isConverted(record, name) ? `${name}_bytes` : `${name}_size`]);
  return html`<section><div class="tools"><h2>${title} <small>${content.kind}${isConverted(record, name) ? ' (converted)' : ''}, ${length}</small></h2>
      ${content.kind === 'bytes' ? nothing : copyButton(`Copy ${name}`, () => fullText(record, name))}
      ${button(`Download ${name}`, async () => save(fileName(record, name), [await getBlob(recordPath(record, name))]))}</div>
    ${renderContent(content, record.isRaw)}
    ${content.isTruncated ? html`<p class="hint">Showing the first ${size(content.bytes.length)}. ${isInList ? html`<a href=${linkTo(record)}>Open the message</a> or download`
      : 'Download'} the ${name} to see all of it.</p>` : nothing}</section>`;
}

async function fullText(record, name) {
  const content = record[name].isTruncated ? (await fetchMessage(record.topic, record.partition, record.offset)).record[name] : record[name];
  if (content.isTruncated || content.kind === 'bytes') {
    throw new Error(`the ${name} is ${content.isTruncated ? 'too large' : 'not text'}; download it.`);
  }
  return content.source;
}

function resend(record) {
  let topic = record.topic;
  /** Null until the user types one. In its own topic a message keeps its partition, since partitioners can differ. */
  let partition = null;
  openDialog({
    title: `Resend offset ${record.offset}`, submitLabel: 'Resend',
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
      const sent = await request('POST', recordPath(record, 'copies'), {topic, partition: target === '' ? null : Number(target)});
      return `Sent to ${sent.topic}, partition ${sent.partition}, at offset ${sent.offset}.`;
    },
  });
}
