/** The topic list, and the topic page with its messages, partitions, consumers and settings. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {link, parameter} from './address.js';
import {openDialog} from './dialog.js';
import {Rates, count, rate, size, plural} from './figures.js';
import {Pipeline, hiddenHint, internalSwitch, isPlatformTopic, showsInternal} from './pipeline.js';
import {request, get, path} from './platform.js';
import {Records} from './records.js';
import {TopicSettings} from './settings.js';
import {NATURAL, filterField, matches, noMatch, table} from './table.js';
import {TIER_COLUMNS, Tiers} from './tiers.js';
import {View, empty, state, tabs, breadcrumbs} from './view.js';

const TOPIC_COLUMNS = [
  {title: 'Topic', kind: 'name', value: topic => topic.name, cell: topic => html`<a href=${link('topics', topic.name)}>${topic.name}</a> ${health(topic)} ${topic.owner}`},
  {title: 'Rate', kind: 'number', hint: 'Messages produced per second', value: topic => topic.rate, cell: topic => rate(topic.rate)},
  {title: 'Messages', kind: 'number', hint: 'End offsets minus start offsets. Includes transaction markers and compacted messages',
    value: topic => topic.kept, cell: topic => count(topic.kept)},
  {title: 'Size', kind: 'number', hint: 'Total of all replicas. Requires the Describe ACL on the cluster', value: topic => topic.bytes, cell: topic => size(topic.bytes)},
  {title: 'Partitions', kind: 'number', value: topic => topic.partitions || null},
  {title: 'Replication factor', kind: 'number', value: topic => topic.replicas || null},
];
const PARTITION_COLUMNS = [
  {title: 'Partition', kind: 'number', value: partition => partition.partition},
  {title: 'Start offset', kind: 'number', value: partition => partition.begin < 0 ? null : partition.begin},
  {title: 'End offset', kind: 'number', value: partition => partition.end < 0 ? null : partition.end},
  {title: 'Leader', kind: 'number', value: partition => partition.leader, cell: partition => partition.leader < 0 ? html`<span class="state bad">none</span>` : partition.leader},
  {title: 'Replicas', value: partition => partition.replicas.join(', ')},
  {title: 'In-sync replicas', value: partition => partition.in_sync.join(', ')},
];
const TABS = {messages: 'Messages', partitions: 'Partitions', consumers: 'Consumers', settings: 'Settings'};
/** Tab names in links from earlier versions. */
const FORMER_TABS = new Map([['records', 'messages'], ['readers', 'consumers']]);

function health(topic) {
  return topic.partitions === 0 ? html`<span class="state bad">unavailable</span>` : topic.leaderless ? html`<span class="state bad">${topic.leaderless} offline</span>`
    : topic.lacking ? html`<span class="state calm">${topic.lacking} under-replicated</span>` : nothing;
}

export class Topics extends View {
  #rates = new Rates();
  #topics = null;
  #tiers = new Tiers(this);
  #pipeline = Pipeline.of(this);

  constructor() {
    super();
    this.watch(async () => {
      const {topics} = await get('console/data/topics');
      this.#topics = topics.map(topic => ({...topic, rate: this.#rates.of(topic.name, topic.in)})).sort((a, b) => NATURAL.compare(a.name, b.name));
    });
  }

  draw() {
    const found = (this.#topics ?? []).filter(topic => matches(topic.name));
    const shown = found.filter(topic => showsInternal() || !isPlatformTopic(topic) && !this.#pipeline.ownerOf({kind: 'topic', name: topic.name}));
    return html`<header>${breadcrumbs(['Topics'])}${filterField('Search topics')}${internalSwitch('Show internal topics')}
      <button class="main" @click=${create}>Create topic</button></header>
      ${this.statusMessage()}
      ${this.#topics === null || !this.#pipeline.isSettled ? nothing
        : html`${shown.length ? this.#table(shown) : empty(parameter('find') ? noMatch('topic') : found.length ? 'All topics belong to the platform or to an object, such as a view.' : 'You have no topics yet.')}${hiddenHint(found.length - shown.length, 'topic')}`}`;
  }

  #table(topics) {
    return table([...TOPIC_COLUMNS, ...topics.some(topic => this.#tiers.has(topic.name)) ? TIER_COLUMNS : []],
      topics.map(topic => ({...topic, ...this.#tiers.sizes(topic.name), owner: this.#pipeline.ownerHint({kind: 'topic', name: topic.name})})));
  }
}

function create() {
  openDialog({
    title: 'Create topic', submitLabel: 'Create',
    body: () => html`<label>Name <input name="name" required maxlength="249" pattern="[a-zA-Z0-9._\\-]+" title="letters, digits, dots, _ and -" autocomplete="off" autofocus></label>
      <label>Partitions <input name="partitions" type="number" min="1" max="10000" placeholder="default"></label>
      <label>Replication factor <input name="replicas" type="number" min="1" max="32767" placeholder="default"></label>
      <label>Cleanup policy <select name="policy"><option value="">Delete after the default retention time</option>
        <option value="compact">Compact: keep the latest message of each key</option><option value="keep">Keep forever</option></select></label>`,
    action: async form => {
      const config = {compact: {'cleanup.policy': 'compact'}, keep: {'retention.ms': '-1', 'retention.bytes': '-1'}}[form.get('policy')] ?? {};
      const number = name => form.get(name) ? Number(form.get(name)) : null;
      await request('POST', 'console/data/topics', {name: form.get('name'), partitions: number('partitions'), replicas: number('replicas'), config});
      location.hash = link('topics', form.get('name'));
      return `Topic ${form.get('name')} created.`;
    },
  });
}

export class Topic extends View {
  #name;
  #url;
  #tab;
  /** The current tab's view, if it has its own. */
  #view = null;
  #topic = null;
  #groups = null;
  #tiers = null;
  #pipeline = Pipeline.of(this);

  constructor(name, tab = 'messages') {
    super();
    this.#name = name;
    this.#url = path('console', 'data', 'topics', name);
    this.#tab = FORMER_TABS.get(tab) ?? tab;
    this.watch(async () => {
      this.#topic = await get(this.#url);
      if (this.#tab === 'consumers') {
        this.#groups = (await get('console/data/groups')).groups.filter(group => Object.hasOwn(group.topics, name));
      }
    });
    this.#tiers = this.#tab === 'partitions' ? new Tiers(this) : null;
    this.#view = this.#tab === 'messages' ? new Records(name, () => this.#topic) : this.#tab === 'settings' ? new TopicSettings(name) : null;
  }

  close() {
    super.close();
    this.#view?.close();
  }

  draw() {
    const isUserTopic = this.#topic !== null && !this.#topic.internal;
    return html`<header>${breadcrumbs(['Topics', '#/topics'], [this.#name])}
        ${this.#tab === 'messages' && !this.#topic?.internal ? html`<button @click=${() => this.#view.send()}>Produce message</button>` : nothing}
        ${this.#tab === 'partitions' && isUserTopic ? html`<button @click=${() => this.#addPartitions()}>Add partitions</button>` : nothing}
        ${this.#topic?.internal ? html`<span class="state">internal</span>` : html`<button class="risky" ?disabled=${!isUserTopic} @click=${() => this.#delete()}>Delete</button>`}</header>
      ${this.#pipeline.ownerNotice({kind: 'topic', name: this.#name})}${tabs(link('topics', this.#name), this.#tab, TABS)}
      ${this.#view && !this.problem ? nothing : this.statusMessage()}${this.#content()}`;
  }

  #content() {
    switch (this.#tab) {
      case 'partitions': return this.#topic && this.#partitions();
      case 'consumers': return this.#groups && this.#consumers();
      // Otherwise both views would report that the topic does not exist.
      default: return this.problem && this.#topic === null ? nothing : this.#view?.draw();
    }
  }

  #partitions() {
    return table([...PARTITION_COLUMNS, ...this.#tiers.has(this.#name) ? TIER_COLUMNS : []],
      this.#topic.partitions.map(partition => ({...partition, ...this.#tiers.sizes(this.#name, partition.partition)})));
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
    const current = this.#topic.partitions.length;
    openDialog({
      title: `Add partitions to ${this.#name}`, submitLabel: 'Add',
      body: () => html`<p>The topic has ${plural(current, 'partition')}. Partitions cannot be removed.</p>
        <label>New total <input name="total" type="number" required min=${current + 1} max=${Math.max(10_000, current + 1)} value=${current + 1} autofocus></label>
        <p class="hint">Existing messages stay where they are. New messages of a key may go to a different partition than its earlier ones, and so be consumed out of order.</p>`,
      action: async form => {
        const total = Number(form.get('total'));
        await request('POST', `${this.#url}/partitions`, {total});
        return `Topic ${this.#name} now has ${total} partitions.`;
      },
    });
  }

  #delete() {
    openDialog({
      title: `Delete ${this.#name}?`, submitLabel: 'Delete', isDestructive: true,
      body: () => html`<p>All its messages are deleted. This cannot be undone.</p>
        <label>Type the topic’s name to confirm <input name="sure" autocomplete="off" autofocus></label>`,
      action: async form => {
        if (form.get('sure') !== this.#name) {
          throw new Error(`The name does not match ${this.#name}.`);
        }
        await request('DELETE', this.#url);
        location.hash = '#/topics';
        return `Topic ${this.#name} deleted.`;
      },
    });
  }
}
