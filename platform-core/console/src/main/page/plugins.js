/** The plugin pages: install from a file or a Maven repository, update and roll back, all without a restart. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {link} from './address.js';
import {openDialog} from './dialog.js';
import {redraw} from './draw.js';
import {request, get, path} from './platform.js';
import {table} from './table.js';
import {View, empty, state, breadcrumbs} from './view.js';

/** Files may be large, and repositories slow. */
const TIMEOUT_MS = 600_000;

const COLUMNS = [
  {title: 'Plugin', kind: 'name', value: plugin => plugin.name, cell: plugin => html`<a href=${link('plugins', plugin.name)}>${plugin.name}</a>`},
  {title: 'Version', value: plugin => `${plugin.version}${plugin.current ? '' : ' (side by side)'}`},
  {title: 'State', value: plugin => plugin.state, cell: plugin => state(plugin.state)},
  {title: 'Details', kind: 'long', value: plugin => plugin.detail},
];

export class Plugins extends View {
  #plugins = null;

  constructor() {
    super();
    this.watch(() => this.#load(), 3000);
  }

  async #load() {
    this.#plugins = await get('plugins');
  }

  draw() {
    return html`<header>${breadcrumbs(['Plugins'])}<button class="main" @click=${() => installOrUpdate(null, () => this.#load())}>Install a plugin</button></header>${this.statusMessage()}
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
    this.watch(() => this.#load(), 3000);
  }

  async #load() {
    const [all, history] = await Promise.all([get('plugins'), get(path('plugins', this.#name, 'history'))]);
    this.#versions = all.filter(plugin => plugin.name === this.#name);
    this.#history = history;
  }

  draw() {
    const current = this.#versions.find(plugin => plugin.current);
    return html`<header>${breadcrumbs(['Plugins', '#/plugins'], [this.#name])}
        <button class="main" ?disabled=${!current} @click=${() => installOrUpdate(this.#name, () => this.#load())}>Update</button>
        <button class="risky" ?disabled=${!current} @click=${() => this.#remove()}>Remove</button></header>${this.statusMessage()}
      ${this.#versions.map(plugin => html`<p>${state(plugin.state)} ${plugin.version}${plugin.current ? '' : ' (side by side)'} ${plugin.detail}</p>`)}
      ${this.#history === null ? nothing : html`<h2>History</h2><div class="scroll"><table><thead><tr><th>Time</th><th>Version</th><th>Change</th><th>Actions</th></tr></thead>
        <tbody>${this.#history.map(change => this.#row(change, current))}</tbody></table></div>`}`;
  }

  #row(change, current) {
    const canRollBack = change.kept && change.version !== current?.version;
    return html`<tr><td>${new Date(change.at).toLocaleString()}</td><td>${change.version}</td><td>${change.kind.toLowerCase().replaceAll('_', ' ')} ${change.detail}</td>
      <td>${canRollBack ? html`<button class="small" @click=${() => this.#rollBack(change.version)}>Roll back to ${change.version}</button>` : nothing}</td></tr>`;
  }

  #rollBack(version) {
    openDialog({
      title: `Roll back to ${version}?`, submitLabel: 'Roll back', body: () => html`<p>Its connectors and jobs switch to that version and resume from their offsets.</p>`,
      action: async () => {
        const result = await request('POST', `${path('plugins', this.#name, 'rollback')}?${new URLSearchParams({version})}`, undefined, TIMEOUT_MS);
        await this.#load();
        return `${result.name} ${result.version} is running. ${result.detail}`;
      },
    });
  }

  #remove() {
    openDialog({
      title: `Remove ${this.#name}?`, submitLabel: 'Remove', isDestructive: true, body: () => html`<p>Its connectors and jobs stop until it is installed again.</p>`,
      action: async () => {
        await request('DELETE', path('plugins', this.#name), undefined, TIMEOUT_MS);
        location.hash = '#/plugins';
        return `Plugin ${this.#name} removed.`;
      },
    });
  }
}

/** @param name the plugin to update; null to install a new one */
function installOrUpdate(name, onDone) {
  let from = 'file';
  openDialog({
    title: name ? `Update ${name}` : 'Install a plugin', submitLabel: name ? 'Update' : 'Install',
    body: () => html`<div class="choice-of" role="radiogroup" aria-label="From">${[['file', 'A file'], ['maven', 'A Maven repository']].map(([kind, text]) => html`<label class="switch">
        <input type="radio" name="from" value=${kind} ?checked=${kind === from} @change=${() => {
          from = kind;
          redraw();
        }}> ${text}</label>`)}</div>
      ${from === 'file' ? html`<label>Jar, zip or tar.gz <input type="file" name="file" required accept=".jar,.zip,.gz,.tgz"></label>`
        : html`<label>Coordinates <input name="coordinates" required autocomplete="off" spellcheck="false" placeholder="org.apache.kafka:connect-file:4.3.1"></label>`}
      <p class="hint">${name ? 'Its connectors and jobs switch to the new version, and roll back if that fails.' : 'Any Kafka Connect plugin, or a jar with stream jobs. No restart is needed.'}</p>`,
    action: async form => {
      const file = form.get('file');
      const result = from === 'maven' ? await request('POST', 'console/data/plugins', {coordinates: form.get('coordinates'), ...name && {name}}, TIMEOUT_MS)
        : await request(name ? 'PUT' : 'POST', `${name ? path('plugins', name) : 'plugins'}?${new URLSearchParams({filename: file.name})}`, file, TIMEOUT_MS);
      await onDone();
      return `${result.name} ${result.version} is ${result.state.toLowerCase()}. ${result.detail}`;
    },
  });
}
