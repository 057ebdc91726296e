/** The messages of one topic: the newest or from a position on, all or those with a key or a text, live if wanted. The URL holds the search. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {repeat} from './lib/lit-html/directives/repeat.js';
import {parameter, setParameters} from './address.js';
import {choose, chosen, problems, shortName, working, written} from './converters.js';
import {askFor} from './dialog.js';
import {redraw} from './draw.js';
import {download} from './export.js';
import {some, time} from './figures.js';
import {fetchMessages, parts} from './message.js';
import {ask, get, path} from './platform.js';
import {sortButton, sorted} from './table.js';
import {View, empty} from './view.js';

const AT_ONCE = 50;
const MOST_LIVE = 500;
/** Statuses after which the first search is repeated: not every broker knows a topic that was just created. */
const PASSING = [0, 404, 503];
const STARTS = {newest: 'Newest', oldest: 'Oldest', offset: 'Offset', time: 'Timestamp'};
const COLUMNS = [
  {title: 'Timestamp', value: record => record.time},
  {title: 'Partition', value: record => record.partition},
  {title: 'Offset', value: record => record.offset},
  {title: 'Key', value: record => record.key.kind === 'none' ? null : record.key.text.slice(0, 80)},
  {title: 'Value', value: record => record.value.kind === 'none' ? null : record.value.text.slice(0, 300)},
];

export class Records extends View {
  #topic;
  #about;
  #query = {from: parameter('from') || 'newest', value: parameter('value'), partition: parameter('partition'), key: parameter('key'), text: parameter('text')};
  /** What the form begins with. */
  #initial = this.#query;
  #hourAgo = Date.now() - 3_600_000;
  /** The last answer, without its records. */
  #place = null;
  #records = [];
  #opened = new Set();
  #isLive;
  #isBusy = false;
  #mayRetry = false;
  /** Counts searches, so that the answer to an earlier one is dropped. */
  #turn = 0;

  /** @param {() => object|null} about the topic, as far as it is known */
  constructor(topic, about) {
    super();
    this.#topic = topic;
    this.#about = about;
    this.#isLive = this.#query.from === 'newest' && !parameter('before') && !parameter('after');
    this.#search();
    this.watch(() => this.#follow(), 700);
  }

  #fetch(cursor) {
    return fetchMessages(this.#topic, {limit: AT_ONCE, ...this.#query, ...cursor});
  }

  async #search() {
    const turn = ++this.#turn;
    this.#isBusy = true;
    redraw();
    await this.attempt(async () => {
      const {page, records} = await this.#fetch({before: parameter('before'), after: parameter('after')}).catch(refused => {
        this.#mayRetry = PASSING.includes(refused.status);
        throw refused;
      });
      if (turn === this.#turn) {
        this.#records = this.#query.from === 'newest' ? records : records.toReversed();
        this.#place = page;
        this.#opened = new Set(records.map(record => record.id).filter(id => this.#opened.has(id)));
      }
    });
    this.#isBusy &&= turn !== this.#turn;
    redraw();
  }

  async #follow() {
    const turn = this.#turn;
    if (this.#place === null && this.#mayRetry && !this.#isBusy && this.#about()) {
      await this.#search();
    } else if (this.#isLive && this.#place && !this.#isBusy) {
      const {page, records} = await this.#fetch({after: this.#place.newer});
      if (turn === this.#turn && this.#isLive) {
        const all = [...records, ...this.#records];
        this.#records = all.slice(0, MOST_LIVE);
        const dropped = all.slice(MOST_LIVE);
        this.#place = {...this.#place, newer: page.newer, ...dropped.length && {older: above(this.#place.older, dropped), more_older: true}};
      }
    }
  }

  /** The list stops moving while somebody reads a message. */
  #toggled(record, isOpen) {
    this.#opened[isOpen ? 'add' : 'delete'](record.id);
    this.#isLive &&= !isOpen;
    redraw();
  }

  /** @param {{before?: string, after?: string}} cursor none for the first page */
  #go(cursor, isLive) {
    this.#isLive = isLive;
    setParameters({...this.#query, from: this.#query.from === 'newest' ? '' : this.#query.from, before: '', after: '', ...cursor}, true);
    this.#search();
  }

  #submitted(event) {
    event.preventDefault();
    const form = new FormData(event.target);
    const from = form.get('from');
    const value = from === 'time' ? String(this.#timestamp(form.get('time'))) : from === 'offset' ? form.get('offset') || '0' : '';
    this.#query = {from, value, partition: form.get('partition') ?? '', key: form.get('key'), text: form.get('text').trim()};
    this.#go({}, from === 'newest');
  }

  /** The field has no milliseconds, which a link may have. */
  #timestamp(typed) {
    const typedMs = new Date(typed).getTime() || 0;
    const linked = Number(this.#initial.value);
    return this.#initial.from === 'time' && Math.floor(linked / 1000) * 1000 === typedMs ? linked : typedMs;
  }

  draw() {
    const initial = this.#initial;
    const partitions = this.#about()?.partitions.length ?? 1;
    const from = this.#query.from;
    const again = event => event.target.form.requestSubmit();
    return html`${this.trouble()}<form class="search" role="search" @submit=${event => this.#submitted(event)}>
        <label>From <select name="from" @change=${again}>${Object.entries(STARTS).map(([id, name]) => html`<option value=${id}
          ?selected=${id === initial.from}>${name}</option>`)}</select></label>
        <label ?hidden=${from !== 'offset'}>Offset <input name="offset" type="number" min="0" value=${initial.from === 'offset' ? initial.value : '0'} @change=${again}></label>
        <label ?hidden=${from !== 'time'}>Timestamp <input name="time" type="datetime-local" step="1"
          value=${localTime(initial.from === 'time' ? Number(initial.value) : this.#hourAgo)} @change=${again}></label>
        ${partitions > 1 ? html`<label>Partition <select name="partition" @change=${again}><option value="">All</option>
          ${Array.from({length: partitions}, (_, i) => html`<option ?selected=${String(i) === initial.partition}>${i}</option>`)}</select></label>` : nothing}
        <label>Key is <input name="key" type="search" autocomplete="off" placeholder="any" value=${initial.key} @search=${again}></label>
        <label>Contains <input name="text" type="search" autocomplete="off" placeholder="any text" value=${initial.text} @search=${again}></label>
        <button>Search</button>
        <button type="button" ?disabled=${!this.#records.length} @click=${() => download(this.#topic, this.#query, this.#records)}>Download</button>
        ${this.#converter()}
        <label class="switch" ?hidden=${from !== 'newest'}><input type="checkbox" .checked=${this.#isLive} @change=${event => this.#setLive(event.target.checked)}> Live</label>
      </form>
      ${this.#place === null ? nothing : this.#list()}`;
  }

  /** Where everything is text, nobody has to know of converters. */
  #converter() {
    const by = this.#place?.converters;
    const names = [by?.value, by?.key].filter(Boolean).map(one => shortName(one.name));
    const isNeeded = names.length || Object.keys(chosen(this.#topic)).length || this.#records.some(record => [record.key.kind, record.value.kind].includes('bytes'));
    return isNeeded ? html`<button type="button" title=${by?.value?.origin ? `as ${by.value.origin} has it` : ''}
      @click=${() => this.attempt(() => choose(this.#topic, () => this.#search()))}>Converter: ${[...new Set(names)].join(', ') || 'none'}</button>` : nothing;
  }

  #setLive(isLive) {
    this.#isLive = isLive;
    if (isLive) {
      this.#go({}, true);
    }
  }

  #list() {
    const {more_older: hasOlder, more_newer: hasNewer, older, newer, searched} = this.#place;
    const isSought = this.#query.key || this.#query.text;
    const hasMore = this.#query.from === 'newest' ? hasOlder : hasNewer;
    return html`${problems(this.#place.converters, this.#records)}${this.#records.length ? html`<div class="records" aria-busy=${this.#isBusy}>
        <div class="record head" role="group" aria-label="Sort this page by">${COLUMNS.map(column => sortButton(column))}</div>
        ${repeat(sorted(COLUMNS, this.#records), record => record.id, record => this.#row(record))}</div>`
      : empty(isSought ? `No match in the ${some(searched, 'message')} searched.${hasMore ? ' There are more to search.' : ''}` : 'No messages.')}
      <p class="buttons">${hasNewer && !this.#isLive ? html`<button ?disabled=${this.#isBusy} @click=${() => this.#go({after: newer}, false)}>Newer</button>` : nothing}
        ${hasOlder ? html`<button ?disabled=${this.#isBusy} @click=${() => this.#go({before: older}, false)}>Older</button>` : nothing}</p>`;
  }

  #row(record) {
    return html`<details class="record" @toggle=${event => this.#toggled(record, event.target.open)}><summary>
        <time>${time(record.time)}</time><span class="partition">${record.partition}</span><span class="offset">${record.offset}</span>
        <span class="key ${record.key.kind}">${record.key.text.slice(0, 80)}</span><span class="value ${record.value.kind}">${record.value.text.slice(0, 300)}</span></summary>
      ${this.#opened.has(record.id) ? parts(record, true) : nothing}</details>`;
  }

  send() {
    const by = working(this.#place?.converters, this.#records);
    askFor({
      title: `Produce a message to ${this.#topic}`, act: 'Produce',
      body: () => html`<label>Key <input name="key" autocomplete="off" placeholder="none"></label>
        <label>Value <textarea name="value" rows="6" autofocus spellcheck="false"></textarea></label>
        ${by.value ? html`<p class="hint">As JSON. ${shortName(by.value.name)} writes it with the schema of the newest message.</p>` : nothing}
        <label class="switch"><input type="checkbox" name="none"> Tombstone (null value)</label>
        <label>Headers, one a line <textarea name="headers" rows="2" spellcheck="false" placeholder="name: value"></textarea></label>`,
      action: async form => {
        const headers = form.get('headers').split('\n').filter(line => line.trim()).map(line => {
          const [name, ...value] = line.split(':');
          return {name: name.trim(), value: btoa(String.fromCharCode(...new TextEncoder().encode(value.join(':').trim())))};
        });
        const about = this.#about() ?? await get(path('console', 'data', 'topics', this.#topic));
        // Forms submit line breaks as CRLF.
        const value = form.get('value').replaceAll('\r\n', '\n');
        const key = form.get('key') ? await written(this.#topic, 'key', form.get('key'), by) : null;
        const content = form.get('none') ? null : await written(this.#topic, 'value', value, by);
        const sent = await ask('POST', path('v3', 'clusters', about.cluster, 'topics', this.#topic, 'records'),
          {...key && {key: key.data}, ...content && {value: content.data}, headers: [...headers, ...key?.headers ?? [], ...content?.headers ?? []]});
        // That route reports a record's failure in the body.
        if (sent.error_code !== 200) {
          throw new Error(sent.message);
        }
        if (!this.#isLive) {
          this.#search();
        }
        return `Sent to partition ${sent.partition_id} at offset ${sent.offset}.`;
      },
    });
  }
}

/** Moves a cursor up past these records, so that Older shows them again. */
function above(cursor, records) {
  const offsets = new Map(cursor.split(',').map(entry => entry.split(':').map(Number)));
  records.forEach(({partition, offset}) => offsets.set(partition, Math.max(offsets.get(partition) ?? 0, offset + 1)));
  return [...offsets].map(entry => entry.join(':')).join();
}

/** As a datetime-local field takes it. */
function localTime(ms) {
  const local = new Date(ms - new Date(ms).getTimezoneOffset() * 60_000);
  return Number.isNaN(local.getTime()) ? '' : local.toISOString().slice(0, 19);
}
