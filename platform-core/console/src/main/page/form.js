/** The connector form, generated from the plugin's config definition and validated as the user types. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {live} from './lib/lit-html/directives/live.js';
import {showToast} from './dialog.js';
import {redraw} from './draw.js';
import {shortClass} from './connectors.js';
import {request, get, path} from './platform.js';
import {View, breadcrumbs} from './view.js';

const DEBOUNCE_MS = 350;
/** The setting groups that the runtime adds to every connector. The plugin's own groups come first. */
const COMMON = new Set(['Common', 'Transforms', 'Predicates', 'Error Handling', 'Topic Creation', 'Exactly Once Support', 'offsets.topic', 'Offsets Topic']);
const CLASS = 'connector.class';
/** A group with at most this many settings is shown in full. */
const SMALL_GROUP_SIZE = 8;
const MASK = '…';
/** Descriptions of the built-in connectors. Others show only their names. */
const DESCRIPTIONS = {
  'io.millrace.cdc.CdcSourceConnector': 'Change data capture (CDC) from PostgreSQL',
  'io.millrace.cdc.binlog.BinlogSourceConnector': 'Change data capture (CDC) from MySQL or MariaDB',
  'io.millrace.jdbc.JdbcSourceConnector': 'Polls database tables for new rows',
  'io.millrace.jdbc.JdbcSinkConnector': 'Writes records to database tables',
  'io.debezium.connector.postgresql.PostgresConnector': 'Debezium’s PostgreSQL connector, with Debezium’s settings',
};

/** Lets a long class name wrap after a dot. */
const breakable = name => name.split('.').map((part, i) => html`${i ? html`.<wbr>` : nothing}${part}`);

export class NewConnector extends View {
  #classes = null;

  constructor() {
    super();
    this.attempt(async () => {
      this.#classes = await get('connector-plugins');
    });
  }

  draw() {
    const choice = plugin => html`<li><a class="choice" href="#/new/connector/${encodeURIComponent(plugin.class)}"><b>${shortClass(plugin.class)}</b>
      ${DESCRIPTIONS[plugin.class] ? html`<span class="purpose">${DESCRIPTIONS[plugin.class]}</span>` : nothing}<span>${breakable(plugin.class)}</span><small>${plugin.version}</small></a></li>`;
    const all = type => this.#classes.filter(plugin => plugin.type === type).map(choice);
    return html`<header>${breadcrumbs(['Connectors', '#/connectors'], ['Create connector'])}</header>${this.statusMessage()}
      ${this.#classes === null ? nothing : html`<h2>Source connectors</h2><ul class="choices">${all('source')}</ul><h2>Sink connectors</h2><ul class="choices">${all('sink')}</ul>
        <p class="hint">To add more connectors, <a href="#/plugins">install</a> any Kafka Connect plugin.</p>`}`;
  }
}

export class ConnectorForm extends View {
  #name;
  #isNew;
  /** Only the explicit settings; the plugin supplies the defaults. */
  #config;
  #validation = null;
  #touched = new Set();
  #wasSubmitted = false;
  #isBusy = false;
  #showAll = false;
  #timer;
  #requestId = 0;

  /** @param {{className?: string, name?: string}} target the class of a new connector, or the name of an existing one */
  constructor({className, name}) {
    super();
    this.#isNew = name === undefined;
    this.#name = name ?? '';
    this.#config = this.#isNew ? {[CLASS]: className} : null;
    this.attempt(async () => {
      this.#config ??= await get(path('connectors', name, 'config'));
      await this.#validate();
    });
  }

  close() {
    super.close();
    clearTimeout(this.#timer);
  }

  async #validate() {
    const requestId = ++this.#requestId;
    const config = {...this.#config, name: this.#name || 'new'};
    const validation = await request('PUT', path('connector-plugins', this.#config[CLASS], 'config', 'validate'), config);
    // Ignore the response to an outdated request.
    if (requestId === this.#requestId) {
      this.#validation = validation;
    }
  }

  #set(name, value) {
    if (value === '') {
      delete this.#config[name];
    } else {
      this.#config[name] = value;
    }
    this.#touched.add(name);
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.attempt(() => this.#validate()), DEBOUNCE_MS);
    redraw();
  }

  async #submit(event) {
    event.preventDefault();
    this.#wasSubmitted = true;
    this.#isBusy = true;
    redraw();
    const isSaved = await this.attempt(async () => {
      if (!this.#name) {
        throw new Error('The connector needs a name.');
      }
      await this.#validate();
      const invalid = this.#invalidSettings();
      if (invalid.length) {
        throw new Error(`Fix ${invalid.length === 1 ? 'this setting' : `these ${invalid.length} settings`} first: ${invalid.map(setting => setting.value.name).join(', ')}.`);
      }
      if (this.#isNew) {
        await request('POST', 'connectors', {name: this.#name, config: this.#config});
      } else {
        await request('PUT', path('connectors', this.#name, 'config'), this.#config);
      }
    });
    this.#isBusy = false;
    if (isSaved) {
      location.hash = `#/connectors/${encodeURIComponent(this.#name)}`;
      showToast(this.#isNew ? `Connector ${this.#name} created.` : `Connector ${this.#name} updated.`);
    } else {
      redraw();
      document.querySelector('[aria-invalid=true]')?.focus();
    }
  }

  #invalidSettings() {
    return this.#validation?.configs.filter(setting => setting.value.errors.length) ?? [];
  }

  draw() {
    const crumbs = this.#isNew ? [['Connectors', '#/connectors'], ['Create connector', '#/new/connector'], [shortClass(this.#config[CLASS])]]
      : [['Connectors', '#/connectors'], [this.#name, `#/connectors/${encodeURIComponent(this.#name)}`], ['Edit']];
    return html`<header>${breadcrumbs(...crumbs)}</header>
      ${this.#validation === null ? this.statusMessage() : html`<form class="connector" novalidate @submit=${event => this.#submit(event)}>
        ${this.#isNew ? html`<div class="field"><label for="name">Name <i class="needed">required</i></label>
          <input id="name" name="name" required autocomplete="off" aria-invalid=${this.#wasSubmitted && !this.#name} .value=${live(this.#name)}
            @input=${event => {
              this.#name = event.target.value.trim();
              redraw();
            }}><p class="hint">Identifies the connector and its stored offsets.</p></div>` : nothing}
        ${this.#groups()}
        <div class="end">${this.statusMessage()}
          <p class="buttons"><label class="switch"><input type="checkbox" .checked=${this.#showAll} @change=${event => {
            this.#showAll = event.target.checked;
            redraw();
          }}> Show all settings</label>
          <button class="main" ?disabled=${this.#isBusy}>${this.#isBusy ? 'Please wait…' : this.#isNew ? 'Create' : 'Save'}</button></p></div>
      </form>${this.#asJson()}`}`;
  }

  #groups() {
    const groups = new Map();
    for (const setting of this.#validation.configs) {
      if (setting.definition && setting.value.visible && ![CLASS, 'name'].includes(setting.value.name)) {
        const group = setting.definition.group ?? 'Settings';
        groups.set(group, [...groups.get(group) ?? [], setting]);
      }
    }
    // Groups with required settings come first, and so do the required settings within a group.
    const isRequired = setting => Boolean(setting.definition.required);
    groups.forEach(all => all.sort((a, b) => isRequired(b) - isRequired(a)));
    const order = [...groups].sort(([a, ofA], [b, ofB]) => COMMON.has(a) - COMMON.has(b) || ofB.some(isRequired) - ofA.some(isRequired));
    return order.map(([name, all]) => {
      const isSmall = !COMMON.has(name) && all.length <= SMALL_GROUP_SIZE;
      const shown = all.filter(setting => this.#showAll || isSmall || this.#isImportant(setting, COMMON.has(name)));
      return shown.length ? html`<fieldset><legend>${name}</legend>${shown.map(setting => this.#field(setting))}</fieldset>` : nothing;
    });
  }

  /** Whether to show the setting initially. The others have usable defaults. */
  #isImportant({definition, value}, isCommon) {
    return definition.required || value.name in this.#config || this.#touched.has(value.name) || value.errors.length > 0
      || (!isCommon && definition.importance === 'HIGH') || ['tasks.max', 'topics'].includes(value.name);
  }

  #field({definition, value}) {
    const name = definition.name;
    const current = this.#config[name] ?? '';
    const errors = this.#wasSubmitted || (this.#touched.has(name) && current !== '') ? value.errors : [];
    const choices = definition.type === 'BOOLEAN' ? ['true', 'false'] : value.recommended_values;
    const attributes = {id: `setting ${name}`, defaultValue: definition.type === 'PASSWORD' ? '' : definition.default_value ?? ''};
    return html`<div class="field"><label for=${attributes.id}>${definition.display_name && definition.display_name !== name ? definition.display_name : name}
        ${definition.required ? html`<i class="needed">required</i>` : nothing}</label>
      ${this.#input(name, current, definition, choices, attributes, errors.length > 0)}
      ${errors.map(error => html`<p class="wrong" id="wrong ${name}">${error}</p>`)}
      <p class="hint">${definition.display_name && definition.display_name !== name ? html`<code>${name}</code> ` : nothing}${definition.documentation}</p></div>`;
  }

  #input(name, current, {type}, choices, {id, defaultValue}, isInvalid) {
    const set = event => this.#set(name, event.target.value);
    if (type !== 'LIST' && type !== 'CLASS' && choices.length) {
      return html`<select id=${id} name=${name} aria-invalid=${isInvalid} @change=${set}>
        ${choices.includes(current) && current !== '' ? nothing : html`<option value=${current} selected>${current || defaultValue || 'Select…'}</option>`}
        ${current === '' ? nothing : html`<option value="">${defaultValue ? `${defaultValue} (default)` : 'none'}</option>`}
        ${choices.map(choice => html`<option value=${choice} ?selected=${choice === current}>${choice}</option>`)}</select>`;
    }
    const kind = type === 'PASSWORD' ? 'password' : 'text';
    const mode = ['INT', 'LONG', 'SHORT'].includes(type) ? 'numeric' : 'text';
    return html`<input id=${id} name=${name} type=${kind} inputmode=${mode} autocomplete=${type === 'PASSWORD' ? 'new-password' : 'off'} spellcheck="false" placeholder=${defaultValue}
      aria-invalid=${isInvalid} list=${choices.length ? `choices ${name}` : nothing} .value=${live(current)} @input=${set}>
      ${choices.length ? html`<datalist id="choices ${name}">${choices.map(choice => html`<option>${choice}</option>`)}</datalist>` : nothing}`;
  }

  /** An editable JSON view, for saving, copying or pasting a configuration. */
  #asJson() {
    const secrets = this.#secrets();
    const config = Object.fromEntries(Object.entries(this.#config).map(([name, value]) => [name, secrets.has(name) && !value.startsWith('${') ? MASK : value]));
    const text = JSON.stringify({name: this.#name, config}, null, 2);
    return html`<details class="as-json"><summary>Edit as JSON</summary>
      <textarea aria-label="Settings as JSON" spellcheck="false" rows=${Math.min(30, text.split('\n').length + 1)} .value=${text}
        @change=${event => this.attempt(() => this.#applyJson(event.target.value))}></textarea></details>`;
  }

  /** Returns the names of the password settings, whose values are never shown. */
  #secrets() {
    return new Set(this.#validation.configs.filter(setting => setting.definition?.type === 'PASSWORD').map(setting => setting.value.name));
  }

  async #applyJson(text) {
    let json;
    try {
      json = JSON.parse(text);
    } catch (error) {
      throw new Error(`Invalid JSON: ${error.message}`);
    }
    const config = json?.config ?? json;
    if (typeof config !== 'object' || Array.isArray(config)) {
      throw new Error('The JSON must be an object of settings.');
    }
    const entries = Object.entries(config).filter(([name, value]) => name !== 'name' && value !== null).map(([name, value]) => [name, String(value)]);
    const old = this.#config;
    this.#config = Object.fromEntries(entries.map(([name, value]) => [name, value === MASK ? old[name] ?? '' : value]));
    this.#config[CLASS] ??= old[CLASS];
    if (this.#isNew) {
      this.#name = json.name ?? config.name ?? this.#name;
    }
    entries.forEach(([name]) => this.#touched.add(name));
    await this.#validate();
  }
}
