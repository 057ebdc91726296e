/** The statements that a user has run, newest first, in the browser's storage. */

import {html} from './lib/lit-html/lit-html.js';
import {redraw} from './draw.js';
import {time} from './figures.js';
import {get} from './platform.js';

const MAX_ENTRIES = 100;
const MAX_STORED_LENGTH = 10_000;
/** A URL, even a malformed one, or the name of a secret. Masking would miss the password in a mistyped statement. */
const MAY_HOLD_SECRET = /:\/\/|:[^]*@|\b(from|into)\s*(e?'|\$)|passw|pwd|passphrase|secret|token|credential|jaas|user\.info|(api|access|private|keystore)[._-]?key/i;

/** Null if the user is unknown. Several clusters may share an origin behind a proxy. */
const key = await get('session').then(({user}) => `sql-history ${JSON.stringify([location.pathname, user])}`, () => null);
/** The entries that must not or could not be stored. They last until the page is reloaded. */
let unstored = [];
let stored = read();

function read() {
  try {
    return JSON.parse(key && localStorage.getItem(key))?.entries ?? [];
  } catch {
    return [];
  }
}

/** @returns whether the browser had room */
function write(entries) {
  try {
    localStorage.setItem(key, JSON.stringify({version: 1, entries}));
    stored = entries;
    return true;
  } catch {
    return false;
  }
}

export function remember(text) {
  const sql = text.trim();
  const added = entries => [{sql, at: Date.now()}, ...entries.filter(entry => entry.sql !== sql)].slice(0, MAX_ENTRIES);
  // Another tab may have added entries.
  if (key === null || sql.length > MAX_STORED_LENGTH || MAY_HOLD_SECRET.test(sql) || !write(added(read()))) {
    unstored = added(unstored);
  }
}

function clear() {
  localStorage.removeItem(key);
  [stored, unstored] = [[], []];
  redraw();
}

/** @param {(sql: string) => void} open */
export function drawHistory(open) {
  const entries = [...stored, ...unstored].sort((a, b) => b.at - a.at);
  return html`${entries.map(entry => html`<button class="past" @click=${() => open(entry.sql)}><code>${entry.sql.slice(0, 300)}</code>
      <small>${time(entry.at).slice(0, -4)}${unstored.includes(entry) ? ' · not saved' : ''}</small></button>`)}
    <p class="hint">This browser saves your last ${MAX_ENTRIES} statements, except those that may hold a password.</p>
    <button class="small" ?disabled=${!entries.length} @click=${clear}>Clear history</button>`;
}
