/** Database copies: their list, and one copy with the progress of each table and the result of its last verification. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {link} from './address.js';
import {createCopy, verifyCopy} from './copy-actions.js';
import {count, duration, plural} from './figures.js';
import {Monitor} from './monitor.js';
import {get, path, request} from './platform.js';
import {table} from './table.js';
import {View, empty, notice, breadcrumbs} from './view.js';

const OPERATIONS = {verify: 'verification', repair: 'repair', cutover: 'cutover'};
const REMARKS = {not_compared: 'Not compared', at_cutover: 'Added at the cutover', warnings: 'Warning'};

/** The warnings of the check before each copy that this page created. The node does not keep them. */
const creationWarnings = new Map();

const trouble = text => html`<p class="trouble">${text}</p>`;
const badge = (text, kind) => html`<span class="state ${kind}">${text.replaceAll('_', ' ')}</span>`;
const stateOf = copy => copy.healthy ? badge(copy.state, copy.state === 'streaming' ? 'good' : 'calm')
  : badge(/failed|paused/.test(copy.state) ? copy.state : `${copy.state}, with problems`, 'bad');
const lagOf = copy => copy.lag_seconds == null ? '–' : duration(copy.lag_seconds * 1000);

export class Copies extends View {
  #copies = null;

  constructor() {
    super();
    this.watch(async () => {
      this.#copies = await get('copies');
    });
  }

  draw() {
    const create = () => createCopy((name, warnings) => {
      creationWarnings.set(name, warnings);
      location.hash = link('copies', name);
    });
    return html`<header>${breadcrumbs(['Copies'])}<button class="main" @click=${create}>Create copy</button></header>${this.statusMessage()}
      ${this.#copies === null ? nothing : this.#copies.length === 0
        ? empty('There are no database copies.', html`<p class="hint">A copy keeps a second database equal to the first, for a migration or a replica.</p>`)
        : table([
          {title: 'Copy', kind: 'name', value: copy => copy.name, cell: copy => html`<a href=${link('copies', copy.name)}>${copy.name}</a>`},
          {title: 'State', value: copy => copy.state, cell: stateOf},
          {title: 'Lag', kind: 'number', value: copy => copy.lag_seconds, cell: lagOf},
          {title: 'Tables', kind: 'number', value: copy => copy.tables.length},
          {title: 'Source', kind: 'long', value: copy => copy.source},
          {title: 'Target', kind: 'long', value: copy => copy.target},
        ], this.#copies, {key: copy => copy.name})}`;
  }
}

export class Copy extends View {
  #name;
  #monitor;
  #copy = null;

  constructor(name) {
    super();
    this.#name = name;
    this.#monitor = new Monitor(this, 'copy', name);
    this.watch(() => this.#load(), 1000);
  }

  async #load() {
    this.#copy = await get(path('copies', this.#name));
  }

  draw() {
    const copy = this.#copy;
    const isBusy = copy?.operation?.state === 'running';
    const cancel = () => this.attempt(() => request('POST', path('copies', this.#name, 'cancel'), {}));
    return html`<header>${breadcrumbs(['Copies', link('copies')], [this.#name])}
        ${isBusy && copy.operation.type !== 'cutover' ? html`<button @click=${cancel}>Cancel ${OPERATIONS[copy.operation.type]}</button>` : nothing}
        <button class="main" ?disabled=${!copy || isBusy || copy.state === 'finished'} @click=${() => verifyCopy(this.#name, () => this.#load())}>Verify</button></header>
      ${this.statusMessage()}${copy ? this.#drawCopy(copy) : nothing}`;
  }

  #drawCopy(copy) {
    const problems = copy.problems.filter(problem => problem !== this.#monitor.object?.problem?.cause);
    const warnings = new Set([...creationWarnings.get(copy.name) ?? [], ...copy.warnings ?? [],
      ...copy.tables.flatMap(row => (row.warnings ?? []).map(warning => `${row.table}: ${warning}`))]);
    return html`<p class="long">${stateOf(copy)} ${copy.source} → ${copy.target} · lag ${lagOf(copy)}</p>
      ${this.#monitor.banner()}${problems.map(trouble)}${[...warnings].map(notice)}
      ${copy.operation ? html`<h2>Last ${OPERATIONS[copy.operation.type]}</h2><div role="status">${drawOperation(copy.operation)}</div>` : nothing}
      <h2>Tables</h2>${table([
        {title: 'Table', kind: 'name', value: row => row.table},
        {title: 'State', value: row => row.state},
        {title: 'Snapshot', value: progress, cell: row => html`<progress aria-label="Snapshot of ${row.table}" value=${progress(row)}></progress>`},
        number('Rows', 'rows'), number('Changes', 'changes'), number('Rejected', 'rejected_rows'),
        {title: 'Notes', kind: 'long', value: row => [row.error, ...Object.entries(row.snapshot_reasons ?? {}).map(([reason, times]) =>
          `${plural(times, 'new snapshot')}: ${reason}`)].filter(Boolean).join('; ')},
      ], copy.tables, {key: row => row.table})}${this.#monitor.charts()}`;
  }
}

/** Counts are not abbreviated, because they are compared. */
const number = (title, field) => ({title, kind: 'number', value: row => row[field], cell: row => row[field]?.toLocaleString('en')});
const difference = (title, field) => ({...number(title, field), cell: row => row.all_counted === false ? 'not counted' : count(row[field])});

function drawOperation({type, result, error}) {
  if (!result) {
    return error ? trouble(error) : notice(`The ${OPERATIONS[type]} is running…`);
  }
  const verdict = row => row.repaired ? 'repaired' : row.equal ? 'equal' : 'differs';
  const details = result.tables.flatMap(row => (row.error ? [row.error] : row.examples ?? []).map(text => `${row.table}: ${text}`));
  return html`${result.equal ? html`<p class="success">Source and target are equal${result.warnings?.length ? ', apart from the warnings' : ''}.</p>`
      : trouble(`Source and target differ.${type === 'verify' ? ' To repair the rows, verify with “Copy what differs again”.' : ''}`)}
    ${(result.schema_differences ?? []).map(text => trouble(`Schema: ${text}`))}${(result.problems ?? []).map(text => trouble(`Problem for the cutover: ${text}`))}
    ${table([
      {title: 'Table', kind: 'name', value: row => row.table},
      {title: 'Result', value: verdict, cell: row => badge(verdict(row), verdict(row) === 'differs' ? 'bad' : 'good')},
      number('Source rows', 'source_rows'), number('Target rows', 'target_rows'),
      difference('Missing', 'missing'), difference('Extra', 'extra'), difference('Different', 'different'),
    ], result.tables, {name: 'result', key: row => row.table})}
    ${details.length ? html`<ul class="errors">${details.map(text => html`<li><code>${text}</code></li>`)}</ul>` : nothing}
    ${Object.entries(REMARKS).flatMap(([field, title]) => (result[field] ?? []).map(text => notice(`${title}: ${text}`)))}`;
}

/** The total is the source's estimate, so a running snapshot never shows as complete. */
function progress(row) {
  if (row.state === 'snapshot') {
    return Math.min(0.99, row.rows / Math.max(1, row.estimated_rows));
  }
  return row.state === 'waiting' || row.state === 'failed' ? 0 : 1;
}
