/** Mirrors of other clusters, with the lag of each topic. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {get} from './platform.js';
import {table} from './table.js';
import {View, empty, notice, breadcrumbs} from './view.js';

export class Mirrors extends View {
  #mirrors = null;

  constructor() {
    super();
    this.watch(async () => {
      this.#mirrors = await get('mirrors');
    }, 2000);
  }

  draw() {
    const none = empty('There are no mirrors.', html`<p><code>millrace mirror create</code> mirrors another cluster.</p>`);
    return html`<header>${breadcrumbs(['Mirrors'])}</header>${this.statusMessage()}${this.#mirrors?.length === 0 ? none : this.#mirrors?.map(section) ?? nothing}`;
  }
}

function section(mirror) {
  const running = mirror.operation?.state === 'running' ? `; a ${mirror.operation.type} is running` : '';
  return html`<h2>${mirror.name}</h2>
    <p>Mirror of ${mirror.source}: ${mirror.state}, with the offsets of ${mirror.groups} ${mirror.groups === 1 ? 'group' : 'groups'}${running}</p>
    ${mirror.problems.map(problem => html`<p class="trouble" role="alert">${problem}</p>`)}
    ${mirror.warnings.map(notice)}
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
