/** The list of what users have created, and the page of a SQL source, table, view or sink. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {link} from './address.js';
import {flowDrawing} from './boxes.js';
import {count, rate} from './figures.js';
import {graph, lineage} from './graph.js';
import {Monitor, badge, condition, freshness, incompleteNotice} from './monitor.js';
import {Pipeline, hrefOf, idOf, refLink, typeOf} from './pipeline.js';
import {Query, queryRows, quote} from './sql-query.js';
import {filterField, matches, noMatch, table} from './table.js';
import {View, breadcrumbs, empty, notice, tabs} from './view.js';

const FORBIDDEN = 'You do not have permission to see the pipeline. That requires the Describe ACL on the cluster.';

const NAME = {title: 'Name', kind: 'name', value: ref => ref.name, cell: ref => html`<a href=${hrefOf(ref)}>${ref.name}</a>`};
const KIND = {title: 'Kind', value: ref => ref.kind};
const COLUMNS = [
  NAME, KIND,
  {title: 'State', value: object => condition(object).label, cell: badge},
  {title: 'Freshness', kind: 'number', hint: 'How far its output is behind the origin of the data', value: object => object.freshness_seconds, cell: freshness},
  {title: 'Rate', kind: 'number', hint: 'Records per second', value: object => object.rate, cell: object => rate(object.rate)},
  {title: 'Lag', kind: 'number', hint: 'Records that wait', value: object => object.lag, cell: object => count(object.lag)},
  {title: 'Problem', kind: 'long', value: object => object.problem?.cause,
    cell: object => object.problem?.cause ?? (object.waiting_for ? html`waits for the ${refLink(object.waiting_for)}` : '')},
];

/** The SQL keywords and the tabs of each kind of object. */
const KINDS = new Map([
  ['source', {keywords: 'SOURCE', tabs: {overview: 'Overview', rows: 'Rows', bad: 'Bad rows', parts: 'Parts'}}],
  ['table', {keywords: 'TABLE', tabs: {overview: 'Overview', rows: 'Rows', parts: 'Parts'}}],
  ['view', {keywords: 'MATERIALIZED VIEW', tabs: {overview: 'Overview', rows: 'Rows', bad: 'Bad rows', plan: 'Plan', parts: 'Parts'}}],
  ['sink', {keywords: 'SINK', tabs: {overview: 'Overview', bad: 'Bad rows', plan: 'Plan', parts: 'Parts'}}],
]);

export class Objects extends View {
  #pipeline = Pipeline.of(this);

  draw() {
    const {objects, isSettled, isForbidden} = this.#pipeline;
    const shown = objects.filter(object => matches(object.name, object.kind));
    return html`<header>${breadcrumbs(['Objects'])}${filterField('Search objects')}<a class="button main" href="#/sql">Create with SQL</a></header>
      ${this.statusMessage()}${incompleteNotice(this.#pipeline)}
      ${isForbidden ? notice(FORBIDDEN) : shown.length ? table(COLUMNS, shown, {key: idOf}) : !isSettled || this.problem ? nothing
        : empty(objects.length ? noMatch('object') : 'There are no sources, views, sinks, connectors, jobs, copies, mirrors or queues yet.')}`;
  }
}

export class SqlObject extends View {
  #ref;
  #tab;
  #pipeline = Pipeline.of(this);
  #monitor;
  #query;
  /** The statement or the plan. */
  #text = null;
  #error = null;
  #loading = null;
  /** The relations whose rows can be shown, each with its label and quoted name. */
  #relations = [];
  /** The statement whose result is shown. */
  #statement = '';

  constructor(kind, name, tab = 'overview') {
    super();
    this.#ref = {kind, name};
    this.#tab = Object.hasOwn(KINDS.get(kind)?.tabs ?? {}, tab) ? tab : 'overview';
    this.#monitor = new Monitor(this, kind, name);
    this.#query = new Query(this.#tab === 'bad' ? `${name}-bad-rows` : name);
    this.onClose(() => this.#query.stop());
  }

  /** Starts once the pipeline has reported the object. */
  async #load() {
    const {keywords} = KINDS.get(this.#ref.kind);
    const name = await quotedName(keywords, this.#ref.name);
    const watchText = sql => this.watch(async () => {
      this.#text = (await queryRows(sql)).map(row => Object.values(row)[0]).join('\n');
    }, 10_000);
    if (!this.isOpen) {
      return;
    }
    if (this.#tab === 'overview') {
      watchText(`SHOW CREATE ${keywords} ${name}`);
      this.watch(() => this.#loadError(keywords), 3000);
    } else if (this.#tab === 'plan') {
      watchText(`EXPLAIN ${keywords} ${name}`);
    } else if (this.#tab === 'bad') {
      // A source's row turns out to be bad only in a view or sink that reads it.
      const readers = this.#ref.kind === 'source' ? this.#pipeline.objects.filter(object => object.inputs.some(input => idOf(input) === idOf(this.#ref))) : [];
      this.#run(`SELECT * FROM information_schema.bad_rows WHERE name IN (${[this.#ref, ...readers].map(object => literal(object.name)).join(', ')})`);
    } else if (this.#tab === 'rows') {
      await this.#loadRelations(name);
    }
  }

  /** The pipeline's cause never quotes a row. SQL's error may, for a user who may read the row. */
  async #loadError(keywords) {
    this.#error = this.#monitor.object?.problem ? (await queryRows(`SHOW ${keywords}S`)).find(row => row.name === this.#ref.name)?.error : null;
  }

  /** A database source is a schema with a relation for each table. */
  async #loadRelations(ownName) {
    const {kind, name} = this.#ref;
    const tables = kind === 'source' ? await queryRows(`SELECT table_name FROM information_schema.tables WHERE table_schema = ${literal(name)} ORDER BY 1`) : [];
    this.#relations = tables.map(({table_name: label}) => ({label, sql: `${quote(name)}.${quote(label)}`}));
    this.#select(this.#relations[0] ?? {sql: ownName});
  }

  #select(relation) {
    this.#run(`SELECT * FROM ${relation.sql}`);
  }

  #run(statement) {
    this.#statement = statement;
    this.#query.run(statement);
  }

  draw() {
    const {kind, name} = this.#ref;
    const object = KINDS.has(kind) ? this.#monitor.object : undefined;
    const header = html`<header>${breadcrumbs(['Objects', '#/objects'], [name])}</header>`;
    if (!object) {
      const {isSettled, isForbidden} = this.#pipeline;
      return html`${header}${incompleteNotice(this.#pipeline)}${isForbidden ? notice(FORBIDDEN) : !isSettled ? nothing : empty(`No ${kind} with this name is reported.`)}${this.statusMessage()}`;
    }
    return html`${header}
      <ul class="figures"><li>${badge(object)} ${typeOf(kind, object.subtitle)}</li>
        <li><b>${freshness(object)}</b> behind</li><li><b>${rate(object.rate)}</b> records</li><li><b>${count(object.lag)}</b> lag</li></ul>
      ${this.#monitor.banner()}${tabs(hrefOf(object), this.#tab, KINDS.get(kind).tabs)}${this.statusMessage()}${this.#content(object)}`;
  }

  #content(object) {
    this.#loading ??= this.attempt(() => this.#load());
    const text = this.#text === null ? nothing : html`<pre class="statement" tabindex="0">${this.#text}</pre>`;
    switch (this.#tab) {
      case 'plan': return text;
      case 'parts': return table([NAME, KIND], this.#pipeline.partsOf(object), {key: idOf});
      case 'rows': case 'bad': return this.#rows();
      default: return html`${this.#error ? html`<details class="trace"><summary>Full error</summary><pre tabindex="0">${this.#error}</pre></details>` : nothing}
        ${flowDrawing(lineage(graph(this.#pipeline), node => node.object === object), `Data flow of ${object.name}`, {current: idOf(object)})}
        ${this.#monitor.charts()}${this.#text === null ? nothing : html`<h2>SQL</h2>`}${text}`;
    }
  }

  #rows() {
    const choice = html`<label class="switch">Table <select @change=${event => this.#select(this.#relations[event.target.selectedIndex])}>
      ${this.#relations.map(({label}) => html`<option>${label}</option>`)}</select></label>`;
    return this.#statement === '' ? nothing : html`<p class="tools">${this.#relations.length ? choice : nothing}<code>${this.#statement}</code>
        <button class="small" @click=${() => this.#query.run(this.#statement)}>Refresh</button>
        <a href="${link('sql')}?${new URLSearchParams({sql: this.#statement})}">Open in the editor</a></p>${this.#query.draw()}`;
  }
}

const literal = text => `'${text.replaceAll("'", "''")}'`;

/** A dot in a reported name is either a part of the name or the end of its schema. Only the catalog knows which. */
async function quotedName(keywords, name) {
  for (const {index} of name.matchAll(/\./g)) {
    const qualified = `${quote(name.slice(0, index))}.${quote(name.slice(index + 1))}`;
    if (await queryRows(`SHOW CREATE ${keywords} ${qualified}`).then(() => true, error => error.status === 403)) {
      return qualified;
    }
  }
  return quote(name);
}
