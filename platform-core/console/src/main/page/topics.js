/** All topics, and one with its messages, partitions, consumers and settings. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {link, parameter, setParameters} from './address.js';
import {askFor} from './dialog.js';
import {redraw} from './draw.js';
import {Rates, count, rate, size, some} from './figures.js';
import {isInternal} from './graph.js';
import {ask, get, path} from './platform.js';
import {Records} from './records.js';
import {TopicSettings} from './settings.js';
import {NATURAL, filterField, matches, noMatch, table} from './table.js';
import {View, empty, state, tabs, trail} from './view.js';

const TOPIC_COLUMNS = [
  {title: 'Topic', kind: 'name', value: topic => topic.name, cell: topic => html`<a href=${link('topics', topic.name)}>${topic.name}</a> ${health(topic)}`},
  {title: 'Rate', kind: 'number', hint: 'Messages produced per second', value: topic => topic.rate, cell: topic => rate(topic.rate)},
  {title: 'Messages', kind: 'number', hint: 'End offsets less start offsets, which counts transaction markers and compacted messages, too',
    value: topic => topic.kept, cell: topic => count(topic.kept)},
  {title: 'Size', kind: 'number', hint: 'Of all replicas. Requires the Describe ACL on the cluster', value: topic => topic.bytes, cell: topic => size(topic.bytes)},
  {title: 'Partitions', kind: 'number', value: topic => topic.partitions || null},
  {title: 'Replicas', kind: 'number', value: topic => topic.replicas || null},
];
const PARTITION_COLUMNS = [
  {title: 'Partition', kind: 'number', value: one => one.partition},
  {title: 'Start offset', kind: 'number', value: one => one.begin < 0 ? null : one.begin},
  {title: 'End offset', kind: 'number', value: one => one.end < 0 ? null : one.end},
  {title: 'Leader', kind: 'number', value: one => one.leader, cell: one => one.leader < 0 ? html`<span class="state bad">none</span>` : one.leader},
  {title: 'Replicas', value: one => one.replicas.join(', ')},
  {title: 'In-sync replicas', value: one => one.in_sync.join(', ')},
];
const TABS = {messages: 'Messages', partitions: 'Partitions', consumers: 'Consumers', settings: 'Settings'};
/** In links that earlier versions made. */
const FORMER_TABS = new Map([['records', 'messages'], ['readers', 'consumers']]);

function health(topic) {
  return topic.partitions === 0 ? html`<span class="state bad">unavailable</span>` : topic.leaderless ? html`<span class="state bad">${topic.leaderless} offline</span>`
    : topic.lacking ? html`<span class="state calm">${topic.lacking} under-replicated</span>` : nothing;
}

export class Topics extends View {
  #rates = new Rates();
  #topics = null;

  constructor() {
    super();
    this.watch(async () => {
      const {topics} = await get('console/data/topics');
      this.#topics = topics.map(topic => ({...topic, rate: this.#rates.of(topic.name, topic.in)})).sort((a, b) => NATURAL.compare(a.name, b.name));
    });
  }

  draw() {
    const hasInternal = parameter('internal') === 'true';
    const shown = (this.#topics ?? []).filter(topic => (hasInternal || !isInternal(topic)) && matches(topic.name));
    return html`<header>${trail(['Topics'])}${filterField('Search topics')}
      <label class="switch"><input type="checkbox" .checked=${hasInternal} @change=${event => {
        setParameters({internal: event.target.checked ? 'true' : ''});
        redraw();
      }}> Show internal topics</label>
      <button class="main" @click=${create}>Create topic</button></header>
      ${this.trouble()}
      ${this.#topics === null ? nothing : shown.length ? table(TOPIC_COLUMNS, shown) : empty(parameter('find') ? noMatch('topic') : 'There are no topics yet.')}`;
  }
}

function create() {
  askFor({
    title: 'Create topic', act: 'Create',
    body: () => html`<label>Name <input name="name" required maxlength="249" pattern="[a-zA-Z0-9._\\-]+" title="letters, digits, dots, _ and -" autocomplete="off" autofocus></label>
      <label>Partitions <input name="partitions" type="number" min="1" max="10000" placeholder="default"></label>
      <label>Replication factor <input name="replicas" type="number" min="1" max="32767" placeholder="default"></label>
      <label>Cleanup <select name="policy"><option value="">Delete after the default retention time</option>
        <option value="compact">Compact: keep the latest message of each key</option><option value="keep">Keep forever</option></select></label>`,
    action: async form => {
      const config = {compact: {'cleanup.policy': 'compact'}, keep: {'retention.ms': '-1', 'retention.bytes': '-1'}}[form.get('policy')] ?? {};
      const number = name => form.get(name) ? Number(form.get(name)) : null;
      await ask('POST', 'console/data/topics', {name: form.get('name'), partitions: number('partitions'), replicas: number('replicas'), config});
      location.hash = link('topics', form.get('name'));
      return `Topic ${form.get('name')} created.`;
    },
  });
}

export class Topic extends View {
  #name;
  #at;
  #part;
  /** Of a tab that has a view of its own. */
  #view = null;
  #topic = null;
  #groups = null;

  constructor(name, part = 'messages') {
    super();
    this.#name = name;
    this.#at = path('console', 'data', 'topics', name);
    this.#part = FORMER_TABS.get(part) ?? part;
    this.watch(async () => {
      this.#topic = await get(this.#at);
      if (this.#part === 'consumers') {
        this.#groups = (await get('console/data/groups')).groups.filter(group => Object.hasOwn(group.topics, name));
      }
    });
    this.#view = this.#part === 'messages' ? new Records(name, () => this.#topic) : this.#part === 'settings' ? new TopicSettings(name) : null;
  }

  close() {
    super.close();
    this.#view?.close();
  }

  draw() {
    const isUserTopic = this.#topic !== null && !this.#topic.internal;
    return html`<header>${trail(['Topics', '#/topics'], [this.#name])}
        ${this.#part === 'messages' && !this.#topic?.internal ? html`<button @click=${() => this.#view.send()}>Produce message</button>` : nothing}
        ${this.#part === 'partitions' && isUserTopic ? html`<button @click=${() => this.#addPartitions()}>Add partitions</button>` : nothing}
        ${this.#topic?.internal ? html`<span class="state">internal</span>` : html`<button class="risky" ?disabled=${!isUserTopic} @click=${() => this.#delete()}>Delete</button>`}</header>
      ${tabs(link('topics', this.#name), this.#part, TABS)}
      ${this.#view && !this.problem ? nothing : this.trouble()}${this.#content()}`;
  }

  #content() {
    switch (this.#part) {
      case 'partitions': return this.#topic && table(PARTITION_COLUMNS, this.#topic.partitions);
      case 'consumers': return this.#groups && this.#consumers();
      // Both would say that there is no such topic.
      default: return this.problem && this.#topic === null ? nothing : this.#view?.draw();
    }
  }

  #consumers() {
    return this.#groups.length === 0 ? empty('No consumer group reads this topic.') : table([
      {title: 'Group', kind: 'name', value: group => group.id, cell: group => html`<a href=${link('groups', group.id)}>${group.id}</a>`},
      {title: 'State', value: group => group.state, cell: group => state(group.state)},
      {title: 'Members', kind: 'number', value: group => group.members},
      {title: 'Lag', kind: 'number', value: group => group.topics[this.#name], cell: group => count(group.topics[this.#name])},
    ], this.#groups);
  }

  #addPartitions() {
    const now = this.#topic.partitions.length;
    askFor({
      title: `Add partitions to ${this.#name}`, act: 'Add',
      body: () => html`<p>The topic has ${some(now, 'partition')}. Partitions cannot be removed.</p>
        <label>New total <input name="total" type="number" required min=${now + 1} max=${Math.max(10_000, now + 1)} value=${now + 1} autofocus></label>
        <p class="hint">Existing messages stay where they are. New messages of a key may go to another partition than its earlier ones, and be consumed before them.</p>`,
      action: async form => {
        const total = Number(form.get('total'));
        await ask('POST', `${this.#at}/partitions`, {total});
        return `Topic ${this.#name} has ${total} partitions now.`;
      },
    });
  }

  #delete() {
    askFor({
      title: `Delete ${this.#name}?`, act: 'Delete', isRisky: true,
      body: () => html`<p>All its messages are deleted. This cannot be undone.</p>
        <label>Type the topic’s name to confirm <input name="sure" autocomplete="off" autofocus></label>`,
      action: async form => {
        if (form.get('sure') !== this.#name) {
          throw new Error(`That is not ${this.#name}.`);
        }
        await ask('DELETE', this.#at);
        location.hash = '#/topics';
        return `Topic ${this.#name} deleted.`;
      },
    });
  }
}
