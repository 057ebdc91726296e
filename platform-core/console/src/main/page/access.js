/** The users and ACLs page. It shows what the cluster supports and the caller may see. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {parameter} from './address.js';
import {ACLS, aclTable, createAcl, matchingAcls} from './acls.js';
import {get, unlessForbidden} from './platform.js';
import {filterField, matches, noMatch} from './table.js';
import {createUser, userTable} from './users.js';
import {View, empty, notice, breadcrumbs} from './view.js';

export class Access extends View {
  /** @type {{state: 'enabled'|'disabled'|'forbidden', external: boolean, acls: object[]}|null} */
  #cluster = null;
  #hasLogin = false;
  /** Null if the users cannot be listed. */
  #users = null;

  constructor() {
    super();
    this.watch(this.#load, 5000);
  }

  #load = async () => {
    const [session, response] = await Promise.all([get('session'), unlessForbidden(get(ACLS))]);
    const cluster = response ?? {state: 'forbidden', external: false, acls: []};
    this.#users = session.login && !cluster.external ? await unlessForbidden(get('users')) : null;
    this.#hasLogin = session.login;
    this.#cluster = cluster;
  };

  /** Listing users requires the same permission as changing ACLs. */
  get #mayAlter() {
    return this.#users !== null;
  }

  draw() {
    const hasAcls = this.#cluster?.state === 'enabled';
    return html`<header>${breadcrumbs(['Users & ACLs'])}${hasAcls || this.#mayAlter ? filterField('Search users and ACLs') : nothing}
        ${this.#mayAlter ? html`<button class="main" @click=${() => createUser(hasAcls, this.#load)}>Create user</button>` : nothing}
        ${this.#mayAlter && hasAcls ? html`<button class="main" @click=${() => createAcl(this.#users, this.#load)}>Create ACL</button>` : nothing}</header>
      ${this.statusMessage()}${this.#cluster === null ? nothing : html`<h2>Users</h2>${this.#userSection()}<h2>ACLs</h2>${this.#aclSection()}`}`;
  }

  #userSection() {
    if (this.#cluster.external) {
      return notice(html`This node runs on an external Kafka cluster, whose users cannot be managed here. Use that cluster’s tools, such as <code>kafka-configs.sh</code>.`);
    }
    if (!this.#hasLogin) {
      return notice(html`Clients do not authenticate on this node, so users have no effect. <code>millrace secure</code> turns on TLS, authentication and ACLs.`);
    }
    if (this.#users === null) {
      return notice('You do not have permission to manage users. That requires the Alter ACL on the cluster.');
    }
    const shown = this.#users.filter(user => matches(`User:${user}`));
    return shown.length ? userTable(shown, this.#cluster.state === 'enabled' ? this.#cluster.acls : null, this.#load)
      : empty(parameter('find') ? noMatch('user') : 'There are no users with a password.');
  }

  #aclSection() {
    const {state, external, acls} = this.#cluster;
    if (state === 'disabled') {
      return notice(`ACLs are off: ${external ? 'the Kafka cluster' : 'this node'} has no authorizer, so every client that can connect may do everything.`);
    }
    if (state === 'forbidden') {
      return notice(`${external ? 'This node’s Kafka user does' : 'You do'} not have permission to list ACLs. That requires the Describe ACL on the cluster.`);
    }
    const shown = matchingAcls(acls);
    return html`${external ? notice(html`Read-only, because this node would change them with its own Kafka user’s permissions, not yours. Use <code>kafka-acls.sh</code>.`)
        : this.#mayAlter ? nothing : notice('Read-only. Changing ACLs requires the Alter ACL on the cluster.')}
      ${shown.length ? aclTable(shown, this.#mayAlter ? this.#load : null) : empty(parameter('find') ? noMatch('ACL') : 'There are no ACLs.')}`;
  }
}
