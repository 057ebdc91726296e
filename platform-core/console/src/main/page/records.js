/** A topic's message browser: paging, search by key or text, and live tailing. The URL holds the search. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {repeat} from './lib/lit-html/directives/repeat.js';
import {parameter, setParameters} from './address.js';
import {chooseConverters, selectedConverters, converterErrors, shortName, usableConverters, serialize} from './converters.js';
import {openDialog} from './dialog.js';
import {redraw} from './draw.js';
import {download} from './export.js';
import {plural, time} from './figures.js';
import {fetchMessages, parts} from './message.js';
import {request, get, path} from './platform.js';
import {sortButton, sorted} from './table.js';
import {View, empty} from './view.js';

const PAGE_SIZE = 50;
const MAX_LIVE_RECORDS = 500;
/** Statuses after which the first search is retried, because a new topic takes time to reach every broker. */
const RETRIABLE_STATUSES = [0, 404, 503];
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
  #topicInfo;
  #query = {from: parameter('from') || 'newest', value: parameter('value'), partition: parameter('partition'), key: parameter('key'), text: parameter('text')};
  /** The form's initial values. */
  #initial = this.#query;
  #hourAgo = Date.now() - 3_600_000;
  /** The last response, without its records. */
  #page = null;
  #records = [];
  #opened = new Set();
  #isLive;
  #isBusy = false;
  #mayRetry = false;
  /** Counts searches, so that the response to an earlier one is dropped. */
  #searchId = 0;

  /** @param {() => object|null} topicInfo returns the topic's description, or null until it has loaded */
  constructor(topic, topicInfo) {
    super();
    this.#topic = topic;
    this.#topicInfo = topicInfo;
    this.#isLive = this.#query.from === 'newest' && !parameter('before') && !parameter('after');
    this.#search();
    this.watch(() => this.#tail(), 700);
  }

  #fetch(cursor) {
    return fetchMessages(this.#topic, {limit: PAGE_SIZE, ...this.#query, ...cursor});
  }

  async #search() {
    const searchId = ++this.#searchId;
    this.#isBusy = true;
    redraw();
    await this.attempt(async () => {
      const {page, records} = await this.#fetch({before: parameter('before'), after: parameter('after')}).catch(error => {
        this.#mayRetry = RETRIABLE_STATUSES.includes(error.status);
        throw error;
      });
      if (searchId === this.#searchId) {
        this.#records = this.#query.from === 'newest' ? records : records.toReversed();
        this.#page = page;
        this.#opened = new Set(records.map(record => record.id).filter(id => this.#opened.has(id)));
      }
    });
    this.#isBusy &&= searchId !== this.#searchId;
    redraw();
  }

  async #tail() {
    const searchId = this.#searchId;
    if (this.#page === null && this.#mayRetry && !this.#isBusy && this.#topicInfo()) {
      await this.#search();
    } else if (this.#isLive && this.#page && !this.#isBusy) {
      const {page, records} = await this.#fetch({after: this.#page.newer});
      if (searchId === this.#searchId && this.#isLive) {
        const all = [...records, ...this.#records];
        this.#records = all.slice(0, MAX_LIVE_RECORDS);
        const dropped = all.slice(MAX_LIVE_RECORDS);
        this.#page = {...this.#page, newer: page.newer, ...dropped.length && {older: advanceCursor(this.#page.older, dropped), more_older: true}};
      }
    }
  }

  /** Live tailing stops when the user opens a message. */
  #onToggle(record, isOpen) {
    this.#opened[isOpen ? 'add' : 'delete'](record.id);
    this.#isLive &&= !isOpen;
    redraw();
  }

  /** @param {{before?: string, after?: string}} cursor none for the first page */
  #navigate(cursor, isLive) {
    this.#isLive = isLive;
    setParameters({...this.#query, from: this.#query.from === 'newest' ? '' : this.#query.from, before: '', after: '', ...cursor}, true);
    this.#search();
  }

  #submit(event) {
    event.preventDefault();
    const form = new FormData(event.target);
    const from = form.get('from');
    const value = from === 'time' ? String(this.#timestamp(form.get('time'))) : from === 'offset' ? form.get('offset') || '0' : '';
    this.#query = {from, value, partition: form.get('partition') ?? '', key: form.get('key'), text: form.get('text').trim()};
    this.#navigate({}, from === 'newest');
  }

  /** The field has no milliseconds, which a link may have. */
  #timestamp(typed) {
    const typedMs = new Date(typed).getTime() || 0;
    const linked = Number(this.#initial.value);
    return this.#initial.from === 'time' && Math.floor(linked / 1000) * 1000 === typedMs ? linked : typedMs;
  }

  draw() {
    const initial = this.#initial;
    const partitions = this.#topicInfo()?.partitions.length ?? 1;
    const from = this.#query.from;
    const resubmit = event => event.target.form.requestSubmit();
    return html`${this.statusMessage()}<form class="search" role="search" @submit=${event => this.#submit(event)}>
        <label>From <select name="from" @change=${resubmit}>${Object.entries(STARTS).map(([id, name]) => html`<option value=${id}
          ?selected=${id === initial.from}>${name}</option>`)}</select></label>
        <label ?hidden=${from !== 'offset'}>Offset <input name="offset" type="number" min="0" value=${initial.from === 'offset' ? initial.value : '0'} @change=${resubmit}></label>
        <label ?hidden=${from !== 'time'}>Timestamp <input name="time" type="datetime-local" step="1"
          value=${localTime(initial.from === 'time' ? Number(initial.value) : this.#hourAgo)} @change=${resubmit}></label>
        ${partitions > 1 ? html`<label>Partition <select name="partition" @change=${resubmit}><option value="">All</option>
          ${Array.from({length: partitions}, (_, i) => html`<option ?selected=${String(i) === initial.partition}>${i}</option>`)}</select></label>` : nothing}
        <label>Key is <input name="key" type="search" autocomplete="off" placeholder="any" value=${initial.key} @search=${resubmit}></label>
        <label>Contains <input name="text" type="search" autocomplete="off" placeholder="any text" value=${initial.text} @search=${resubmit}></label>
        <button>Search</button>
        <button type="button" ?disabled=${!this.#records.length} @click=${() => download(this.#topic, this.#query, this.#records)}>Download</button>
        ${this.#converter()}
        <label class="switch" ?hidden=${from !== 'newest'}><input type="checkbox" .checked=${this.#isLive} @change=${event => this.#setLive(event.target.checked)}> Live</label>
      </form>
      ${this.#page === null ? nothing : this.#list()}`;
  }

  /** The converter button appears only if a converter is in use or some content is binary. */
  #converter() {
    const converters = this.#page?.converters;
    const names = [converters?.value, converters?.key].filter(Boolean).map(converter => shortName(converter.name));
    const isNeeded = names.length || Object.keys(selectedConverters(this.#topic)).length || this.#records.some(record => [record.key.kind, record.value.kind].includes('bytes'));
    return isNeeded ? html`<button type="button" title=${converters?.value?.origin ? `Settings from ${converters.value.origin}` : ''}
      @click=${() => this.attempt(() => chooseConverters(this.#topic, () => this.#search()))}>Converter: ${[...new Set(names)].join(', ') || 'none'}</button>` : nothing;
  }

  #setLive(isLive) {
    this.#isLive = isLive;
    if (isLive) {
      this.#navigate({}, true);
    }
  }

  #list() {
    const {more_older: hasOlder, more_newer: hasNewer, older, newer, searched} = this.#page;
    const isFiltered = this.#query.key || this.#query.text;
    const hasMore = this.#query.from === 'newest' ? hasOlder : hasNewer;
    return html`${converterErrors(this.#page.converters, this.#records)}${this.#records.length ? html`<div class="records" aria-busy=${this.#isBusy}>
        <div class="record head" role="group" aria-label="Sort this page by">${COLUMNS.map(column => sortButton(column))}</div>
        ${repeat(sorted(COLUMNS, this.#records), record => record.id, record => this.#row(record))}</div>`
      : empty(isFiltered ? `No match in the ${plural(searched, 'message')} searched.${hasMore ? ' There are more to search.' : ''}` : 'No messages.')}
      <p class="buttons">${hasNewer && !this.#isLive ? html`<button ?disabled=${this.#isBusy} @click=${() => this.#navigate({after: newer}, false)}>Newer</button>` : nothing}
        ${hasOlder ? html`<button ?disabled=${this.#isBusy} @click=${() => this.#navigate({before: older}, false)}>Older</button>` : nothing}</p>`;
  }

  #row(record) {
    return html`<details class="record" @toggle=${event => this.#onToggle(record, event.target.open)}><summary>
        <time>${time(record.time)}</time><span class="partition">${record.partition}</span><span class="offset">${record.offset}</span>
        <span class="key ${record.key.kind}">${record.key.text.slice(0, 80)}</span><span class="value ${record.value.kind}">${record.value.text.slice(0, 300)}</span></summary>
      ${this.#opened.has(record.id) ? parts(record, true) : nothing}</details>`;
  }

  send() {
    const converters = usableConverters(this.#page?.converters, this.#records);
    openDialog({
      title: `Produce a message to ${this.#topic}`, submitLabel: 'Produce',
      body: () => html`<label>Key <input name="key" autocomplete="off" placeholder="none"></label>
        <label>Value <textarea name="value" rows="6" autofocus spellcheck="false"></textarea></label>
        ${converters.value ? html`<p class="hint">Enter JSON. ${shortName(converters.value.name)} serializes it with the schema of the newest message.</p>` : nothing}
        <label class="switch"><input type="checkbox" name="none"> Tombstone (null value)</label>
        <label>Headers, one per line <textarea name="headers" rows="2" spellcheck="false" placeholder="name: value"></textarea></label>`,
      action: async form => {
        const headers = form.get('headers').split('\n').filter(line => line.trim()).map(line => {
          const [name, ...value] = line.split(':');
          return {name: name.trim(), value: btoa(String.fromCharCode(...new TextEncoder().encode(value.join(':').trim())))};
        });
        const topicInfo = this.#topicInfo() ?? await get(path('console', 'data', 'topics', this.#topic));
        // Forms submit line breaks as CRLF.
        const value = form.get('value').replaceAll('\r\n', '\n');
        const key = form.get('key') ? await serialize(this.#topic, 'key', form.get('key'), converters) : null;
        const content = form.get('none') ? null : await serialize(this.#topic, 'value', value, converters);
        const sent = await request('POST', path('v3', 'clusters', topicInfo.cluster, 'topics', this.#topic, 'records'),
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

/** Advances a cursor past these records, so that Older shows them again. */
function advanceCursor(cursor, records) {
  const offsets = new Map(cursor.split(',').map(entry => entry.split(':').map(Number)));
  records.forEach(({partition, offset}) => offsets.set(partition, Math.max(offsets.get(partition) ?? 0, offset + 1)));
  return [...offsets].map(entry => entry.join(':')).join();
}

/** Formats a time for a datetime-local field. */
function localTime(ms) {
  const local = new Date(ms - new Date(ms).getTimezoneOffset() * 60_000);
  return Number.isNaN(local.getTime()) ? '' : local.toISOString().slice(0, 19);
}
