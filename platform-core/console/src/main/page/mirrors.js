/** Mirrors of other clusters, with the lag of each topic. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {link} from './address.js';
import {Monitor} from './monitor.js';
import {get, path} from './platform.js';
import {table} from './table.js';
import {View, empty, notice, breadcrumbs} from './view.js';

export class Mirrors extends View {
  #name;
  #mirrors = null;
  #monitors = new Map();
  #isServed = true;

  /** @param {string} [name] of the only mirror to show */
  constructor(name) {
    super();
    this.#name = name;
    this.watch(async () => {
      this.#mirrors = name === undefined ? await this.#list() : [await get(path('mirrors', name))];
      this.#mirrors?.filter(mirror => !this.#monitors.has(mirror.name)).forEach(mirror => this.#monitors.set(mirror.name, new Monitor(this, 'mirror', mirror.name)));
    }, 2000);
  }

  async #list() {
    const mirrors = await get('mirrors').catch(error => error.status === 404 ? null : Promise.reject(error));
    this.#isServed = mirrors !== null;
    return mirrors;
  }

  draw() {
    const none = empty('There are no mirrors.', html`<p><code>millrace mirror create</code> mirrors another cluster.</p>`);
    return html`<header>${this.#name === undefined ? breadcrumbs(['Mirrors']) : breadcrumbs(['Mirrors', '#/mirrors'], [this.#name])}</header>${this.statusMessage()}
      ${this.#isServed ? nothing : notice(html`Mirrors need the built-in broker, which a node with <code>--kafka</code> does not run.`)}
      ${this.#mirrors?.length === 0 ? none : this.#mirrors?.map(mirror => html`
        ${this.#name === undefined ? html`<h2><a href=${link('mirrors', mirror.name)}>${mirror.name}</a></h2>` : nothing}${section(mirror, this.#monitors.get(mirror.name))}`)}`;
  }
}

function section(mirror, monitor) {
  const running = mirror.operation?.state === 'running' ? `; a ${mirror.operation.type} is running` : '';
  return html`${monitor.banner()}
    <p>Mirror of ${mirror.source}: ${mirror.state}, with the offsets of ${mirror.groups} ${mirror.groups === 1 ? 'group' : 'groups'}${running}</p>
    ${mirror.problems.map(problem => html`<p class="trouble" role="alert">${problem}</p>`)}
    ${mirror.warnings.map(notice)}${monitor.charts()}
    ${table([
      {title: 'Topic', kind: 'name', value: row => row.topic, cell: row => html`<a href="#/topics/${encodeURIComponent(row.topic)}">${row.topic}</a>`},
      {title: 'State', value: row => row.state},
      {title: 'Partitions', kind: 'number', value: row => row.partitions},
      lag('Lag', 'lag_records'),
      lag('Seconds', 'lag_seconds'),
    ], mirror.topics, {name: `mirror-${mirror.name}`, key: row => row.topic})}
    ${mirror.notes.map(note => html`<p class="hint">${note}</p>`)}`;
}

/** A promoted topic has no lag at all. */
function lag(title, field) {
  return {title, kind: 'number', value: row => row[field], cell: row => field in row ? row[field]?.toLocaleString('en') ?? 'unknown' : ''};
}
