/** The dialogs that create and verify a database copy. */

import {html} from './lib/lit-html/lit-html.js';
import {openDialog} from './dialog.js';
import {plural} from './figures.js';
import {request, path} from './platform.js';

/** The check connects to both databases and reads their catalogs. */
const CHECK_TIMEOUT_MS = 300_000;
const OPTIONS = {'replace': 'Replace tables that already exist in the target', 'set.replica.identity': 'Set REPLICA IDENTITY FULL on source tables without a key'};

/** Escapes the password, unless it is a variable such as ${env:NAME}. */
function withPassword(side, url, password) {
  if (!password) {
    return url;
  }
  const [, login, rest] = /^([a-z:]+:\/\/[^:@/]+)(@.*)$/.exec(url) ?? [];
  if (!login) {
    throw new Error(`With a password in its own field, the ${side} URL needs a user and no password: postgresql://user@host:5432/database.`);
  }
  return `${login}:${/^\$\{\w+:.+}$/.test(password) ? password : encodeURIComponent(password)}${rest}`;
}

function configOf(form) {
  const settings = [
    ...['source', 'target'].map(side => [side, withPassword(side, form.get(side).trim(), form.get(`${side}.password`))]),
    ...['tables', ...Object.keys(OPTIONS)].map(name => [name, form.get(name)?.trim()]).filter(([, value]) => value)];
  form.get('others').split('\n').forEach((line, index) => {
    const [, name, value] = /^\s*([^=\s]+)\s*=(.*)/.exec(line) ?? [];
    if (line.trim() && (!name || settings.some(([other]) => other === name))) {
      throw new Error(name ? `${name} is specified twice. Remove it from the other settings.` : `Line ${index + 1} of the other settings is not KEY=VALUE.`);
    }
    if (name) {
      settings.push([name, value.trim()]);
    }
  });
  return Object.fromEntries(settings);
}

const databaseFields = (side, title, example) => html`<div class="pair database"><label>${title} URL <input name=${side} required placeholder=${example}
    autocomplete="off" autocapitalize="none" spellcheck="false"></label>
  <label>${title} password <input name="${side}.password" type="password" autocomplete="new-password"></label></div>`;

/** @param {(name: string, warnings: string[]) => void} onDone */
export function createCopy(onDone) {
  openDialog({
    title: 'Create a copy', submitLabel: 'Create',
    body: () => html`<label>Name <input name="name" required autocomplete="off" autocapitalize="none" spellcheck="false" autofocus></label>
      ${databaseFields('source', 'Source', 'postgresql://user@host:5432/shop')}${databaseFields('target', 'Target', 'postgresql://user@host:5432/replica')}
      <p class="hint">PostgreSQL, MariaDB or MySQL. The target database must exist. Both are checked before anything is changed.
        A password such as <code>\${env:NAME}</code> stays out of the stored configuration.</p>
      <label>Tables <input name="tables" placeholder="All, or such as orders, sales.*" autocomplete="off" spellcheck="false"></label>
      <details><summary>More settings</summary>
        ${Object.entries(OPTIONS).map(([name, label]) => html`<label class="switch"><input type="checkbox" name=${name} value="true">${label}</label>`)}
        <label>Other settings, one per line <textarea name="others" rows="3" spellcheck="false" placeholder="exclude.tables=audit"></textarea></label></details>`,
    action: async form => {
      const name = form.get('name').trim();
      const {tables, warnings} = await request('POST', 'copies', {name, config: configOf(form)}, CHECK_TIMEOUT_MS);
      onDone(name, warnings);
      return `Copy ${name} of ${plural(tables.length, 'table')} created.`;
    },
  });
}

/** @param {() => Promise<void>} onStarted */
export function verifyCopy(name, onStarted) {
  openDialog({
    title: `Verify ${name}`, submitLabel: 'Verify',
    body: () => html`<p>This reads all rows of both databases and compares them. Writes can continue, and you can leave the page.</p>
      <label class="switch"><input type="checkbox" name="rows_only">Do not compare the schemas</label>
      <label class="switch"><input type="checkbox" name="repair">Copy what differs again</label>`,
    action: async form => {
      await request('POST', path('copies', name, form.has('repair') ? 'repair' : 'verify'), form.has('rows_only') ? {rows_only: true} : {});
      await onStarted();
    },
  });
}
