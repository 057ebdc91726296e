/** Queues, which are share groups, with their available, locked, waiting and dead records. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {link, parameter} from './address.js';
import {openDialog} from './dialog.js';
import {count, plural} from './figures.js';
import {MEMBER_COLUMNS, groupsPath, isQueue} from './groups.js';
import {Monitor} from './monitor.js';
import {get, request} from './platform.js';
import {reset} from './reset.js';
import {filterField, matches, noMatch, table} from './table.js';
import {View, breadcrumbs, empty, notice} from './view.js';

/** Each queue takes a request. */
const MAX_SHOWN = 50;
const known = (...numbers) => numbers.every(number => typeof number === 'number');

/** The counts of one partition; null or undefined if unknown. */
const COUNTS = [
  {title: 'Unfinished', hint: 'All records that are not yet accepted or given up', of: partition => partition.lag},
  {title: 'Available', hint: 'Ready for a worker',
    of: ({lag, locked, waiting, pending_dead: dying}) => known(lag, locked, waiting, dying) ? Math.max(0, lag - locked - waiting - dying) : null},
  {title: 'Locked', hint: 'Held by a worker', of: partition => partition.locked},
  {title: 'Waiting', hint: 'Delayed, or in a back-off after a failed attempt', of: partition => partition.waiting},
];

/** A sum is unknown if any part is. */
function total(queue, of) {
  const numbers = queue.partitions?.length ? queue.partitions.map(of) : [null];
  return known(...numbers) ? numbers.reduce((sum, number) => sum + number, 0) : null;
}

const numberColumn = (title, hint, value) => ({title, hint, kind: 'number', value, cell: row => count(value(row))});
const deadRecords = queue => queue.dead_letter_topic
  ? html`<a href=${link('topics', queue.dead_letter_topic)} aria-label="Dead records of ${queue.id}: ${count(queue.dead_letters)}">${count(queue.dead_letters)}</a>`
  : queue.dead_letter_topic === '' ? html`<span class="hint">not kept</span>` : '–';

const QUEUE_COLUMNS = [
  {title: 'Queue', kind: 'name', value: queue => queue.id, cell: queue => html`<a href=${link('queues', queue.id)}>${queue.id}</a>`},
  {title: 'Topics', kind: 'long', value: queue => Object.keys(queue.topics).join(', ')},
  {title: 'Workers', kind: 'number', value: queue => queue.members?.length},
  ...COUNTS.map(({title, hint, of}) => numberColumn(title, hint, queue => total(queue, of))),
  {title: 'Dead', hint: 'Records in the dead-letter topic', kind: 'number', value: queue => queue.dead_letters, cell: deadRecords},
];
const PARTITION_COLUMNS = [
  {title: 'Topic', kind: 'name', value: partition => partition.topic, cell: partition => html`<a href=${link('topics', partition.topic)}>${partition.topic}</a>`},
  {title: 'Partition', kind: 'number', value: partition => partition.partition},
  ...COUNTS.map(({title, hint, of}) => numberColumn(title, hint, of)),
  {title: 'Start offset', hint: 'The first unfinished record', kind: 'number', value: partition => partition.offset},
  {title: 'End offset', kind: 'number', value: partition => partition.end},
];

export class Queues extends View {
  #queues = null;
  #details = new Map();
  #problems = [];

  constructor() {
    super();
    this.watch(async () => {
      const {groups, problems} = await get(groupsPath());
      const queues = groups.filter(isQueue);
      const details = new Map();
      for (const {id} of found(queues).slice(0, MAX_SHOWN)) {
        details.set(id, await get(groupsPath(id)).catch(error => void problems.push(`${id}: ${error.message}`)));
      }
      [this.#queues, this.#details, this.#problems] = [queues, details, problems];
    }, 3000);
  }

  draw() {
    const all = found(this.#queues ?? []);
    const shown = all.slice(0, MAX_SHOWN).map(queue => ({...queue, ...this.#details.get(queue.id)}));
    return html`<header>${breadcrumbs(['Queues'])}${filterField('Search queues')}</header>${this.statusMessage()}
      ${this.#problems.map(problem => html`<p class="trouble">${problem}</p>`)}
      ${this.#queues === null ? nothing : shown.length ? table(QUEUE_COLUMNS, shown, {key: queue => queue.id}) : parameter('find') ? empty(noMatch('queue'))
        : empty('There are no queues yet.', html`<p class="hint">A queue appears with its first worker: <code>millrace consume jobs --queue workers</code>.</p>`)}
      ${all.length > MAX_SHOWN ? html`<p class="hint">Showing ${MAX_SHOWN} of ${all.length} queues. Search to narrow the list.</p>` : nothing}`;
  }
}

const found = queues => queues.filter(queue => matches(queue.id, ...Object.keys(queue.topics)));

export class Queue extends View {
  #id;
  #monitor;
  #queue = null;

  constructor(id) {
    super();
    this.#id = id;
    this.#monitor = new Monitor(this, 'queue', id);
    this.watch(() => this.#load(), 1500);
  }

  async #load() {
    const group = await get(groupsPath(this.#id));
    if (isQueue(group)) {
      this.#queue = group;
    } else if (this.isOpen) {
      location.replace(link('groups', this.#id));
    }
  }

  draw() {
    const queue = this.#queue;
    return html`<header>${breadcrumbs(['Queues', link('queues')], [this.#id])}
        <button ?disabled=${!queue?.partitions.length} @click=${() => reset(this.#id, queue, () => this.#load())}>Reset offsets</button>
        <button class="risky" ?disabled=${!queue} @click=${() => this.#delete()}>Delete</button></header>
      ${this.statusMessage()}${queue ? this.#drawQueue(queue) : nothing}`;
  }

  #drawQueue(queue) {
    const topic = queue.dead_letter_topic;
    const pending = queue.partitions.reduce((sum, partition) => sum + (partition.pending_dead ?? 0), 0);
    return html`${this.#monitor.banner()}<ul class="tiles">${COUNTS.slice(1).map(({title, hint, of}) => html`<li>${title}<b>${count(total(queue, of))}</b><small>${hint}</small></li>`)}
        <li>Dead<b>${count(queue.dead_letters)}</b><small>${topic ? html`<a href=${link('topics', topic)}>Show the dead records</a> in ${topic}`
          : topic === '' ? 'Not kept: the queue has no dead-letter topic' : 'You may not read the queue’s settings'}</small></li></ul>
      ${pending ? notice(`${plural(pending, 'dead record')} not yet written to the dead-letter topic.`) : nothing}
      ${total(queue, partition => partition.locked) === null
        ? html`<p class="hint">A partition’s leader counts locked and waiting records while workers use it. Apache Kafka does not report them.</p>` : nothing}
      ${queue.partitions.length ? html`<h2>Partitions</h2>${table(PARTITION_COLUMNS, queue.partitions)}` : nothing}
      <h2>Workers</h2>${queue.members?.length ? table(MEMBER_COLUMNS, queue.members, {name: 'members'})
        : html`<p class="hint">${queue.members ? 'No worker is connected.' : 'The workers cannot be read.'}</p>`}${this.#monitor.charts()}`;
  }

  #delete() {
    openDialog({
      title: `Delete ${this.#id}?`, submitLabel: 'Delete', isDestructive: true,
      body: () => html`<p>Its acknowledgements and delivery counts are deleted, and the records stay in their topics. Workers that join it later start
        according to <code>share.auto.offset.reset</code>.</p>`,
      action: async () => {
        await request('DELETE', groupsPath(this.#id));
        location.hash = link('queues');
        return `Queue ${this.#id} deleted.`;
      },
    });
  }
}
