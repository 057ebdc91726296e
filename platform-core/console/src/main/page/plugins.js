/** Plugins: installed from a file or a Maven repository, updated, rolled back, while everything else runs. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {link} from './address.js';
import {askFor} from './dialog.js';
import {redraw} from './draw.js';
import {ask, get, path} from './platform.js';
import {table} from './table.js';
import {View, empty, state, trail} from './view.js';

/** Files may be large, and repositories slow. */
const LIMIT_MS = 600_000;

const COLUMNS = [
  {title: 'Plugin', kind: 'name', value: plugin => plugin.name, cell: plugin => html`<a href=${link('plugins', plugin.name)}>${plugin.name}</a>`},
  {title: 'Version', value: plugin => `${plugin.version}${plugin.current ? '' : ' (beside)'}`},
  {title: 'State', value: plugin => plugin.state, cell: plugin => state(plugin.state)},
  {title: 'Details', kind: 'long', value: plugin => plugin.detail},
];

export class Plugins extends View {
  #plugins = null;

  constructor() {
    super();
    this.watch(() => this.#look(), 3000);
  }

  async #look() {
    this.#plugins = await get('plugins');
  }

  draw() {
    return html`<header>${trail(['Plugins'])}<button class="main" @click=${() => deliver(null, () => this.#look())}>Install a plugin</button></header>${this.trouble()}
      ${this.#plugins === null ? nothing : this.#plugins.length === 0 ? empty('No plugin is installed.')
        : table(COLUMNS, this.#plugins)}`;
  }
}

export class Plugin extends View {
  #name;
  #versions = [];
  #history = null;

  constructor(name) {
    super();
    this.#name = name;
    this.watch(() => this.#look(), 3000);
  }

  async #look() {
    const [all, history] = await Promise.all([get('plugins'), get(path('plugins', this.#name, 'history'))]);
    this.#versions = all.filter(plugin => plugin.name === this.#name);
    this.#history = history;
  }

  draw() {
    const now = this.#versions.find(one => one.current);
    return html`<header>${trail(['Plugins', '#/plugins'], [this.#name])}
        <button class="main" ?disabled=${!now} @click=${() => deliver(this.#name, () => this.#look())}>Update</button>
        <button class="risky" ?disabled=${!now} @click=${() => this.#remove()}>Remove</button></header>${this.trouble()}
      ${this.#versions.map(one => html`<p>${state(one.state)} ${one.version}${one.current ? '' : ', beside it'} ${one.detail}</p>`)}
      ${this.#history === null ? nothing : html`<h2>History</h2><div class="scroll"><table><thead><tr><th>When</th><th>Version</th><th>What</th><th>Return</th></tr></thead>
        <tbody>${this.#history.map(change => this.#row(change, now))}</tbody></table></div>`}`;
  }

  #row(change, now) {
    const canReturn = change.kept && change.version !== now?.version;
    return html`<tr><td>${new Date(change.at).toLocaleString()}</td><td>${change.version}</td><td>${change.kind.toLowerCase().replaceAll('_', ' ')} ${change.detail}</td>
      <td>${canReturn ? html`<button class="small" @click=${() => this.#rollBack(change.version)}>Go back to ${change.version}</button>` : nothing}</td></tr>`;
  }

  #rollBack(version) {
    askFor({
      title: `Go back to ${version}?`, act: 'Go back', body: () => html`<p>Its connectors and jobs are handed over and go on where they are.</p>`,
      action: async () => {
        const done = await ask('POST', `${path('plugins', this.#name, 'rollback')}?${new URLSearchParams({version})}`, undefined, LIMIT_MS);
        await this.#look();
        return `${done.name} ${done.version} runs. ${done.detail}`;
      },
    });
  }

  #remove() {
    askFor({
      title: `Remove ${this.#name}?`, act: 'Remove', isRisky: true, body: () => html`<p>What runs from it stops, until it is installed again.</p>`,
      action: async () => {
        await ask('DELETE', path('plugins', this.#name), undefined, LIMIT_MS);
        location.hash = '#/plugins';
        return `Plugin ${this.#name} is removed.`;
      },
    });
  }
}

/** @param name of the plugin that is updated, null for a new one */
function deliver(name, done) {
  let from = 'file';
  askFor({
    title: name ? `Update ${name}` : 'Install a plugin', act: name ? 'Update' : 'Install',
    body: () => html`<div class="choice-of" role="radiogroup" aria-label="From">${[['file', 'A file'], ['maven', 'A Maven repository']].map(([kind, text]) => html`<label class="switch">
        <input type="radio" name="from" value=${kind} ?checked=${kind === from} @change=${() => {
          from = kind;
          redraw();
        }}> ${text}</label>`)}</div>
      ${from === 'file' ? html`<label>Jar, zip or tar.gz <input type="file" name="file" required accept=".jar,.zip,.gz,.tgz"></label>`
        : html`<label>Coordinates <input name="coordinates" required autocomplete="off" spellcheck="false" placeholder="org.apache.kafka:connect-file:4.3.1"></label>`}
      <p class="hint">${name ? 'What runs from it is handed over to the new version, and back if that does not work.' : 'Any plugin for Kafka Connect, or a jar with stream jobs. Nothing restarts.'}</p>`,
    action: async form => {
      const file = form.get('file');
      const answer = from === 'maven' ? await ask('POST', 'console/data/plugins', {coordinates: form.get('coordinates'), ...name && {name}}, LIMIT_MS)
        : await ask(name ? 'PUT' : 'POST', `${name ? path('plugins', name) : 'plugins'}?${new URLSearchParams({filename: file.name})}`, file, LIMIT_MS);
      await done();
      return `${answer.name} ${answer.version} is ${answer.state.toLowerCase()}. ${answer.detail}`;
    },
  });
}
