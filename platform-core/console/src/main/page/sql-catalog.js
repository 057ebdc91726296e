/** The objects and topics that the user may describe, with their columns, and their list on the SQL page. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {repeat} from './lib/lit-html/directives/repeat.js';
import {parameter} from './address.js';
import {redraw} from './draw.js';
import {isPlatformTopic} from './pipeline.js';
import {get} from './platform.js';
import {queryRows, quote} from './sql-query.js';
import {filterField, matches, noMatch} from './table.js';

const MAX_SHOWN = 200;
const KINDS = {'source': 'Sources', 'table': 'Tables', 'materialized view': 'Materialized views', 'view': 'Views', 'sink': 'Sinks', 'topic': 'Topics'};
const COLUMNS = `SELECT n.nspname, c.relname, c.relkind, a.attname, format_type(a.atttypid, a.atttypmod) AS type
  FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace JOIN pg_attribute a ON a.attrelid = c.oid
  WHERE c.relkind IN ('r', 'v', 'm') AND n.nspname NOT IN ('pg_catalog', 'information_schema') ORDER BY 1, 2, a.attnum`;

export class Catalog {
  #pipeline;
  #objects = null;
  #keywords = null;
  #loads = 0;
  /** By topic. Its columns are inferred from records, so they are requested only when needed. */
  #described = new Map();

  /** @param {import('./pipeline.js').Pipeline} pipeline tells which topics are parts of other objects */
  constructor(pipeline) {
    this.#pipeline = pipeline;
  }

  /** @returns {{name: string, sql: string, kind: string, columns?: object[]}[]|undefined} sql is the name as a statement spells it */
  get objects() {
    return this.#objects?.filter(object => object.kind !== 'topic' || !this.#pipeline.ownerOf(object));
  }

  #sql(name) {
    return /^[a-z_][a-z\d_]*$/.test(name) && !this.#keywords.has(name) ? name : quote(name);
  }

  #column(name, type) {
    return {name, sql: this.#sql(name), type};
  }

  /** Runs one statement at a time, because a user's sessions may be limited. */
  async load() {
    const load = ++this.#loads;
    this.#keywords ??= new Set((await queryRows('SELECT word FROM pg_get_keywords()')).map(row => row.word));
    const tables = new Set((await queryRows('SHOW TABLES')).map(row => row.name));
    const relations = Map.groupBy(await queryRows(COLUMNS), row => JSON.stringify([row.nspname, row.relname]));
    const declared = [...relations.values()].map(rows => {
      const {nspname, relname, relkind} = rows[0];
      const parts = nspname === 'public' ? [relname] : [nspname, relname];
      const name = parts.join('.');
      return {name, sql: parts.map(part => this.#sql(part)).join('.'), columns: rows.map(row => this.#column(row.attname, row.type)),
        kind: {m: 'materialized view', v: 'view'}[relkind] ?? (tables.has(name) ? 'table' : 'source')};
    });
    const sinks = (await queryRows('SHOW SINKS')).map(({name}) => ({name, sql: this.#sql(name), kind: 'sink', columns: []}));
    const names = new Set(declared.map(object => object.name));
    const topics = (await get('console/data/topics')).topics.filter(topic => !isPlatformTopic(topic) && !names.has(topic.name));
    // A later load may have seen a statement's effect.
    if (load === this.#loads) {
      this.#objects = [...declared, ...sinks, ...topics.map(({name}) => ({name, sql: this.#sql(name), kind: 'topic'}))];
    }
  }

  /** Resolves to no columns if the topic cannot be described; the list shows why. */
  async columnsOf(object, isFresh = false) {
    if (object.columns) {
      return object.columns;
    }
    if (isFresh || !this.#described.has(object.name)) {
      const entry = {columns: []};
      entry.loaded = queryRows(`DESCRIBE ${object.sql}`)
        .then(rows => entry.columns = rows.map(row => this.#column(row.column, row.type)), error => entry.problem = error.message).then(redraw);
      this.#described.set(object.name, entry);
    }
    const entry = this.#described.get(object.name);
    await entry.loaded;
    return entry.columns;
  }

  /** @param {(text: string) => void} insert */
  draw(insert) {
    const objects = this.objects;
    if (!objects?.length) {
      return objects ? html`<p class="hint">No tables, views or topics to show.</p>` : nothing;
    }
    const found = objects.filter(object => matches(object.name, ...(object.columns ?? []).map(column => column.name)));
    const byKind = Map.groupBy(found.slice(0, MAX_SHOWN), object => object.kind);
    return html`${filterField('Search objects and columns')}
      ${Object.entries(KINDS).map(([kind, title]) => byKind.has(kind)
        ? html`<h2>${title}</h2>${repeat(byKind.get(kind), object => object.sql, object => this.#drawObject(object, insert))}` : nothing)}
      ${found.length > MAX_SHOWN ? html`<p class="hint">Showing ${MAX_SHOWN} of ${found.length}. Search to narrow the list.</p>` : nothing}
      ${!found.length && parameter('find') ? html`<p class="hint">${noMatch('object')}</p>` : nothing}`;
  }

  #drawObject(object, insert) {
    const {columns = [], problem} = object.columns ? object : this.#described.get(object.name) ?? {};
    return html`<div class="object"><details @toggle=${event => event.target.open && this.columnsOf(object, true)}><summary title=${object.name}>${object.name}</summary>
        ${columns.map(column => html`<button title="Insert ${column.name}" @click=${() => insert(column.sql)}><span>${column.name}</span> <small>${column.type}</small></button>`)}
        ${problem ? html`<p class="wrong">${problem}</p>` : object.kind === 'sink' ? html`<p class="hint">A sink has the columns of its input.</p>` : nothing}</details>
      <button class="insert" title="Insert the name" aria-label="Insert ${object.name}" @click=${() => insert(object.sql)}>+</button></div>`;
  }
}
