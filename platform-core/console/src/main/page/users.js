/** The table of users, and the dialogs that create, change and delete them. */

import {html} from './lib/lit-html/lit-html.js';
import {openDialog} from './dialog.js';
import {request, get, path} from './platform.js';
import {table} from './table.js';

/**
 * @param {object[]|null} acls null if they cannot be listed
 * @param {() => Promise<void>} onChange
 */
export function userTable(users, acls, onChange) {
  const byPrincipal = Map.groupBy(acls ?? [], acl => acl.principal);
  return table([
    {title: 'User', kind: 'name', value: user => user},
    {title: 'ACLs', kind: 'number', hint: 'ACLs that name this user. A super user needs none', value: user => acls && (byPrincipal.get(`User:${user}`)?.length ?? 0)},
    {title: 'Actions', cell: user => html`<button class="small" aria-label="Change password of ${user}" @click=${() => changePassword(user)}>Change password</button>
      <button class="small risky" aria-label="Delete user ${user}" @click=${() => deleteUser(user, onChange)}>Delete</button>`},
  ], users, {name: 'users', key: user => user});
}

/** 144 random bits, in characters that need no quoting in a shell or a JAAS configuration. */
const randomPassword = () => Array.from(crypto.getRandomValues(new Uint8Array(18)), byte => byte.toString(16).padStart(2, '0')).join('');

const passwordField = suggested => html`<label>Password <input name="password" required value=${suggested} autocomplete="off" spellcheck="false"></label>
  <p class="hint">Copy it now, or type your own. It cannot be shown again.</p>`;

/** @param {boolean} hasAcls whether the cluster has an authorizer */
export function createUser(hasAcls, onChange) {
  const suggested = randomPassword();
  openDialog({
    title: 'Create user', submitLabel: 'Create',
    body: () => html`<label>Name <input name="name" required autocomplete="off" autocapitalize="none" spellcheck="false" autofocus></label>${passwordField(suggested)}
      <div ?hidden=${!hasAcls}><label>Topics to read <input name="read" placeholder="orders, stock*" autocomplete="off" spellcheck="false"></label>
        <label>Topics to write <input name="write" autocomplete="off" spellcheck="false"></label>
        <p class="hint">Optional. Reading includes all consumer groups, and writing includes creating the topic.</p></div>`,
    action: async form => {
      const name = form.get('name').trim();
      // The same request would change an existing user's password.
      if ((await get('users')).includes(name)) {
        throw new Error(`User ${name} already exists.`);
      }
      const topics = field => form.get(field).split(/[\s,]+/).filter(Boolean);
      await request('PUT', path('users', name), {password: form.get('password'), read: topics('read'), write: topics('write')});
      await onChange();
      return `User ${name} created.`;
    },
  });
}

function changePassword(user) {
  const suggested = randomPassword();
  openDialog({
    title: `Change the password of ${user}`, submitLabel: 'Save',
    body: () => html`${passwordField(suggested)}<p>The user’s console sessions end, and clients need the new password to connect.</p>`,
    action: async form => {
      await request('PUT', path('users', user), {password: form.get('password')});
      return `Password of ${user} changed.`;
    },
  });
}

function deleteUser(user, onChange) {
  openDialog({
    title: `Delete user ${user}?`, submitLabel: 'Delete', isDestructive: true,
    body: () => html`<p>The user can no longer log in, and its Allow ACLs are deleted. Its open connections stay open until the client closes them.</p>`,
    action: async () => {
      await request('DELETE', path('users', user));
      await onChange();
      return `User ${user} deleted.`;
    },
  });
}
