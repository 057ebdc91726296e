/** The pages for consumer groups, with lag and offsets, and for other groups such as those of Connect workers. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {link, parameter} from './address.js';
import {openDialog} from './dialog.js';
import {count, plural} from './figures.js';
import {Pipeline, hiddenHint, internalSwitch, showsInternal} from './pipeline.js';
import {request, get, path} from './platform.js';
import {reset} from './reset.js';
import {filterField, matches, noMatch, table} from './table.js';
import {View, empty, state, breadcrumbs} from './view.js';

export const groupsPath = (...parts) => path('console', 'data', 'groups', ...parts);
/** A share group has pages of its own. */
export const isQueue = group => group.type === 'Share';
/** A group that only commits offsets has no protocol. */
const typeOf = group => group.protocol || 'consumer';
const lagOf = partition => partition.lag ?? (partition.offset === undefined || partition.end === null ? null : Math.max(0, partition.end - partition.offset));

const GROUP_COLUMNS = [
  {title: 'Group', kind: 'name', value: group => group.id, cell: group => html`<a href=${link('groups', group.id)}>${group.id}</a> ${group.owner}`},
  {title: 'Type', value: group => group.type === 'Classic' ? `${typeOf(group)} (classic)` : typeOf(group)},
  {title: 'State', value: group => group.state, cell: group => state(group.state)},
  {title: 'Members', kind: 'number', value: group => group.members},
  {title: 'Lag', kind: 'number', value: group => group.lag, cell: group => count(group.lag)},
  {title: 'Topics', kind: 'long', value: group => Object.keys(group.topics).join(', ')},
];
const PARTITION_COLUMNS = [
  {title: 'Topic', kind: 'name', value: partition => partition.topic, cell: partition => html`<a href=${link('topics', partition.topic)}>${partition.topic}</a>`},
  {title: 'Partition', kind: 'number', value: partition => partition.partition},
  {title: 'Committed offset', kind: 'number', value: partition => partition.offset},
  {title: 'End offset', kind: 'number', value: partition => partition.end},
  {title: 'Lag', kind: 'number', value: lagOf, cell: partition => count(lagOf(partition))},
  {title: 'Member', value: partition => partition.member},
];
export const MEMBER_COLUMNS = [
  {title: 'Client ID', value: member => member.client, cell: member => html`<span title=${member.id}>${member.client}</span>`},
  {title: 'Host', value: member => member.host.replace(/^\//, '')},
  {title: 'Partitions', kind: 'number', value: member => member.partitions},
];

export class Groups extends View {
  #groups = null;
  #problems = [];
  #pipeline = Pipeline.of(this);

  constructor() {
    super();
    this.watch(async () => {
      const {groups, problems} = await get(groupsPath());
      [this.#groups, this.#problems] = [groups.filter(group => !isQueue(group)), problems];
    });
  }

  draw() {
    const found = (this.#groups ?? []).filter(group => matches(group.id, ...Object.keys(group.topics)));
    const shown = found.filter(group => showsInternal() || !this.#pipeline.ownerOf({kind: 'group', name: group.id}))
      .map(group => ({...group, owner: this.#pipeline.ownerHint({kind: 'group', name: group.id})}));
    return html`<header>${breadcrumbs(['Consumer groups'])}${filterField('Search groups')}${internalSwitch('Show internal groups')}</header>${this.statusMessage()}
      ${this.#problems.map(problem => html`<p class="trouble">${problem}</p>`)}
      ${this.#groups === null || !this.#pipeline.isSettled ? nothing
        : html`${shown.length ? table(GROUP_COLUMNS, shown) : empty(parameter('find') ? noMatch('group') : 'There are no consumer groups yet.')}
          ${hiddenHint(found.length - shown.length, 'group')}`}`;
  }
}

export class Group extends View {
  #id;
  #group = null;
  #pipeline = Pipeline.of(this);

  constructor(id) {
    super();
    this.#id = id;
    this.watch(() => this.#load(), 1500);
  }

  async #load() {
    const group = await get(groupsPath(this.#id));
    if (!isQueue(group)) {
      this.#group = group;
    } else if (this.isOpen) {
      location.replace(link('queues', this.#id));
    }
  }

  draw() {
    const group = this.#group;
    return html`<header>${breadcrumbs(['Consumer groups', '#/groups'], [this.#id])}
        <button ?disabled=${!group?.partitions.length} @click=${() => reset(this.#id, group, () => this.#load())}>Reset offsets</button>
        <button class="risky" @click=${() => this.#delete()}>Delete</button></header>${this.statusMessage()}
      ${this.#pipeline.ownerNotice({kind: 'group', name: this.#id})}
      ${group === null ? nothing : html`<p>${state(group.state)} ${membership(group)}</p>
        ${group.partitions.length ? table(PARTITION_COLUMNS, group.partitions) : nothing}
        ${group.members?.length ? html`<h2>Members</h2>${table(MEMBER_COLUMNS, group.members, {name: 'members'})}` : nothing}`}`;
  }

  #delete() {
    openDialog({
      title: `Delete ${this.#id}?`, submitLabel: 'Delete', isDestructive: true,
      body: () => html`<p>Its committed offsets are deleted. Consumers that join it later start according to their <code>auto.offset.reset</code>.</p>`,
      action: async () => {
        await request('DELETE', groupsPath(this.#id));
        location.hash = '#/groups';
        return `Group ${this.#id} deleted.`;
      },
    });
  }
}

function membership(group) {
  if (group.members === null) {
    return ['consumer', 'streams'].includes(typeOf(group)) ? 'The assignments of its members cannot be read.' : `A group of type ${typeOf(group)}, not a consumer group. Its members are not shown.`;
  }
  return group.members.length ? plural(group.members.length, 'member') : 'No active members';
}
