/** Consumer groups with their lag and offsets, and the other groups that a cluster has, such as those of Connect workers. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {link, parameter} from './address.js';
import {askFor} from './dialog.js';
import {count, some} from './figures.js';
import {ask, get, path} from './platform.js';
import {reset} from './reset.js';
import {filterField, matches, noMatch, table} from './table.js';
import {View, empty, state, trail} from './view.js';

const at = (...parts) => path('console', 'data', 'groups', ...parts);
/** A group that only commits offsets has no protocol. */
const typeOf = group => group.protocol || 'consumer';
const lagOf = one => one.offset === undefined || one.end === null ? null : Math.max(0, one.end - one.offset);

const GROUP_COLUMNS = [
  {title: 'Group', kind: 'name', value: group => group.id, cell: group => html`<a href=${link('groups', group.id)}>${group.id}</a>`},
  {title: 'Type', value: typeOf},
  {title: 'State', value: group => group.state, cell: group => state(group.state)},
  {title: 'Members', kind: 'number', value: group => group.members},
  {title: 'Lag', kind: 'number', value: group => group.lag, cell: group => count(group.lag)},
  {title: 'Topics', kind: 'long', value: group => Object.keys(group.topics).join(', ')},
];
const PARTITION_COLUMNS = [
  {title: 'Topic', kind: 'name', value: one => one.topic, cell: one => html`<a href=${link('topics', one.topic)}>${one.topic}</a>`},
  {title: 'Partition', kind: 'number', value: one => one.partition},
  {title: 'Committed offset', kind: 'number', value: one => one.offset},
  {title: 'End offset', kind: 'number', value: one => one.end},
  {title: 'Lag', kind: 'number', value: lagOf, cell: one => count(lagOf(one))},
  {title: 'Member', value: one => one.member},
];
const MEMBER_COLUMNS = [
  {title: 'Client ID', value: member => member.client, cell: member => html`<span title=${member.id}>${member.client}</span>`},
  {title: 'Host', value: member => member.host.replace(/^\//, '')},
  {title: 'Partitions', kind: 'number', value: member => member.partitions},
];

export class Groups extends View {
  #groups = null;
  #problems = [];

  constructor() {
    super();
    this.watch(async () => {
      ({groups: this.#groups, problems: this.#problems} = await get(at()));
    });
  }

  draw() {
    const shown = (this.#groups ?? []).filter(group => matches(group.id, ...Object.keys(group.topics)));
    return html`<header>${trail(['Consumer groups'])}${filterField('Search groups')}</header>${this.trouble()}
      ${this.#problems.map(problem => html`<p class="trouble">${problem}</p>`)}
      ${this.#groups === null ? nothing : shown.length ? table(GROUP_COLUMNS, shown) : empty(parameter('find') ? noMatch('group') : 'There are no consumer groups yet.')}`;
  }
}

export class Group extends View {
  #id;
  #group = null;

  constructor(id) {
    super();
    this.#id = id;
    this.watch(() => this.#look(), 1500);
  }

  async #look() {
    this.#group = await get(at(this.#id));
  }

  draw() {
    const group = this.#group;
    return html`<header>${trail(['Consumer groups', '#/groups'], [this.#id])}
        <button ?disabled=${!group?.partitions.length} @click=${() => reset(this.#id, group, () => this.#look())}>Reset offsets</button>
        <button class="risky" @click=${() => this.#delete()}>Delete</button></header>${this.trouble()}
      ${group === null ? nothing : html`<p>${state(group.state)} ${membership(group)}</p>
        ${group.partitions.length ? table(PARTITION_COLUMNS, group.partitions) : nothing}
        ${group.members?.length ? html`<h2>Members</h2>${table(MEMBER_COLUMNS, group.members, {name: 'members'})}` : nothing}`}`;
  }

  #delete() {
    askFor({
      title: `Delete ${this.#id}?`, act: 'Delete', isRisky: true,
      body: () => html`<p>Its committed offsets are deleted. Consumers that join it later begin where their <code>auto.offset.reset</code> says.</p>`,
      action: async () => {
        await ask('DELETE', at(this.#id));
        location.hash = '#/groups';
        return `Group ${this.#id} deleted.`;
      },
    });
  }
}

function membership(group) {
  if (group.members === null) {
    return typeOf(group) === 'consumer' ? 'The assignments of its members cannot be read.' : `A group of type ${typeOf(group)}, not a consumer group. Its members are not shown.`;
  }
  return group.members.length ? some(group.members.length, 'member') : 'No active members';
}
