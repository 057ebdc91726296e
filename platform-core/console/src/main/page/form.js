/** A connector's form, made of what its plugin says of its own settings, and checked by it as one types. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {live} from './lib/lit-html/directives/live.js';
import {say} from './dialog.js';
import {redraw} from './draw.js';
import {shortClass} from './graph.js';
import {ask, get, path} from './platform.js';
import {View, trail} from './view.js';

const PAUSE_MS = 350;
/** What the runtime offers to every connector; the plugin's own settings come first. */
const COMMON = new Set(['Common', 'Transforms', 'Predicates', 'Error Handling', 'Topic Creation', 'Exactly Once Support', 'offsets.topic', 'Offsets Topic']);
const CLASS = 'connector.class';
/** So many settings of one group are shown at once. */
const SHORT = 8;
const HIDDEN = '…';
/** Of the connectors that the platform brings; others have their names only. */
const PURPOSES = {
  'io.millrace.cdc.CdcSourceConnector': 'Every change of a PostgreSQL database, as it happens',
  'io.millrace.cdc.binlog.BinlogSourceConnector': 'Every change of a MariaDB or MySQL database, as it happens',
  'io.millrace.jdbc.JdbcSourceConnector': 'New rows of tables, asked for again and again',
  'io.millrace.jdbc.JdbcSinkConnector': 'Records as rows of tables',
  'io.debezium.connector.postgresql.PostgresConnector': 'Debezium’s own, with its settings',
};

/** A class name that is too long goes on in the next line after a dot. */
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
    const one = found => html`<li><a class="choice" href="#/new/connector/${encodeURIComponent(found.class)}"><b>${shortClass(found.class)}</b>
      ${PURPOSES[found.class] ? html`<span class="purpose">${PURPOSES[found.class]}</span>` : nothing}<span>${breakable(found.class)}</span><small>${found.version}</small></a></li>`;
    const all = type => this.#classes.filter(found => found.type === type).map(one);
    return html`<header>${trail(['Connectors', '#/connectors'], ['Create connector'])}</header>${this.trouble()}
      ${this.#classes === null ? nothing : html`<h2>Bring data in</h2><ul class="choices">${all('source')}</ul><h2>Take data out</h2><ul class="choices">${all('sink')}</ul>
        <p class="hint">There are more: any plugin for Kafka Connect can be <a href="#/plugins">installed</a>, and is here then.</p>`}`;
  }
}

export class ConnectorForm extends View {
  #name;
  #isNew;
  /** Only what was set: the rest is the plugin's affair. */
  #config;
  #checked = null;
  #touched = new Set();
  #isAsked = false;
  #isBusy = false;
  #hasAll = false;
  #timer;
  #turn = 0;

  /** @param {{className?: string, name?: string}} given the class of a new connector or the name of one that is there */
  constructor({className, name}) {
    super();
    this.#isNew = name === undefined;
    this.#name = name ?? '';
    this.#config = this.#isNew ? {[CLASS]: className} : null;
    this.attempt(async () => {
      this.#config ??= await get(path('connectors', name, 'config'));
      await this.#check();
    });
  }

  close() {
    super.close();
    clearTimeout(this.#timer);
  }

  async #check() {
    const turn = ++this.#turn;
    const config = {...this.#config, name: this.#name || 'new'};
    const checked = await ask('PUT', path('connector-plugins', this.#config[CLASS], 'config', 'validate'), config);
    // An answer to what was typed before says nothing of what is there.
    if (turn === this.#turn) {
      this.#checked = checked;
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
    this.#timer = setTimeout(() => this.attempt(() => this.#check()), PAUSE_MS);
    redraw();
  }

  async #submitted(event) {
    event.preventDefault();
    this.#isAsked = true;
    this.#isBusy = true;
    redraw();
    const isMade = await this.attempt(async () => {
      if (!this.#name) {
        throw new Error('The connector needs a name.');
      }
      await this.#check();
      const wrong = this.#wrong();
      if (wrong.length) {
        throw new Error(`${wrong.length === 1 ? 'One setting has' : `${wrong.length} settings have`} to be fixed first: ${wrong.map(one => one.value.name).join(', ')}.`);
      }
      if (this.#isNew) {
        await ask('POST', 'connectors', {name: this.#name, config: this.#config});
      } else {
        await ask('PUT', path('connectors', this.#name, 'config'), this.#config);
      }
    });
    this.#isBusy = false;
    if (isMade) {
      location.hash = `#/connectors/${encodeURIComponent(this.#name)}`;
      say(this.#isNew ? `Connector ${this.#name} is created.` : `Connector ${this.#name} is changed.`);
    } else {
      redraw();
      document.querySelector('[aria-invalid=true]')?.focus();
    }
  }

  #wrong() {
    return this.#checked?.configs.filter(one => one.value.errors.length) ?? [];
  }

  draw() {
    const at = this.#isNew ? [['Connectors', '#/connectors'], ['Create connector', '#/new/connector'], [shortClass(this.#config[CLASS])]]
      : [['Connectors', '#/connectors'], [this.#name, `#/connectors/${encodeURIComponent(this.#name)}`], ['Change']];
    return html`<header>${trail(...at)}</header>
      ${this.#checked === null ? this.trouble() : html`<form class="connector" novalidate @submit=${event => this.#submitted(event)}>
        ${this.#isNew ? html`<div class="field"><label for="name">Name <i class="needed">required</i></label>
          <input id="name" name="name" required autocomplete="off" aria-invalid=${this.#isAsked && !this.#name} .value=${live(this.#name)}
            @input=${event => {
              this.#name = event.target.value.trim();
              redraw();
            }}><p class="hint">By which the connector is known, and its offsets are kept.</p></div>` : nothing}
        ${this.#groups()}
        <div class="end">${this.trouble()}
          <p class="buttons"><label class="switch"><input type="checkbox" .checked=${this.#hasAll} @change=${event => {
            this.#hasAll = event.target.checked;
            redraw();
          }}> all settings</label>
          <button class="main" ?disabled=${this.#isBusy}>${this.#isBusy ? 'One moment…' : this.#isNew ? 'Create' : 'Save'}</button></p></div>
      </form>${this.#asJson()}`}`;
  }

  #groups() {
    const groups = new Map();
    for (const one of this.#checked.configs) {
      if (one.definition && one.value.visible && ![CLASS, 'name'].includes(one.value.name)) {
        const group = one.definition.group ?? 'Settings';
        groups.set(group, [...groups.get(group) ?? [], one]);
      }
    }
    // What is required comes first, among the groups and in each.
    const isRequired = one => Boolean(one.definition.required);
    groups.forEach(all => all.sort((a, b) => isRequired(b) - isRequired(a)));
    const order = [...groups].sort(([a, ofA], [b, ofB]) => COMMON.has(a) - COMMON.has(b) || ofB.some(isRequired) - ofA.some(isRequired));
    return order.map(([name, all]) => {
      const isShort = !COMMON.has(name) && all.length <= SHORT;
      const shown = all.filter(one => this.#hasAll || isShort || this.#matters(one, COMMON.has(name)));
      return shown.length ? html`<fieldset><legend>${name}</legend>${shown.map(one => this.#field(one))}</fieldset>` : nothing;
    });
  }

  /** Others have a default that does for a start. */
  #matters({definition, value}, isCommon) {
    return definition.required || value.name in this.#config || this.#touched.has(value.name) || value.errors.length > 0
      || (!isCommon && definition.importance === 'HIGH') || ['tasks.max', 'topics'].includes(value.name);
  }

  #field({definition, value}) {
    const name = definition.name;
    const given = this.#config[name] ?? '';
    const errors = this.#isAsked || (this.#touched.has(name) && given !== '') ? value.errors : [];
    const choices = definition.type === 'BOOLEAN' ? ['true', 'false'] : value.recommended_values;
    const attributes = {id: `setting ${name}`, standard: definition.type === 'PASSWORD' ? '' : definition.default_value ?? ''};
    return html`<div class="field"><label for=${attributes.id}>${definition.display_name && definition.display_name !== name ? definition.display_name : name}
        ${definition.required ? html`<i class="needed">required</i>` : nothing}</label>
      ${this.#input(name, given, definition, choices, attributes, errors.length > 0)}
      ${errors.map(error => html`<p class="wrong" id="wrong ${name}">${error}</p>`)}
      <p class="hint">${definition.display_name && definition.display_name !== name ? html`<code>${name}</code> ` : nothing}${definition.documentation}</p></div>`;
  }

  #input(name, given, {type}, choices, {id, standard}, isWrong) {
    const set = event => this.#set(name, event.target.value);
    if (type !== 'LIST' && type !== 'CLASS' && choices.length) {
      return html`<select id=${id} name=${name} aria-invalid=${isWrong} @change=${set}>
        ${choices.includes(given) && given !== '' ? nothing : html`<option value=${given} selected>${given || standard || 'choose'}</option>`}
        ${given === '' ? nothing : html`<option value="">${standard ? `${standard} (default)` : 'none'}</option>`}
        ${choices.map(choice => html`<option value=${choice} ?selected=${choice === given}>${choice}</option>`)}</select>`;
    }
    const kind = type === 'PASSWORD' ? 'password' : 'text';
    const mode = ['INT', 'LONG', 'SHORT'].includes(type) ? 'numeric' : 'text';
    return html`<input id=${id} name=${name} type=${kind} inputmode=${mode} autocomplete=${type === 'PASSWORD' ? 'new-password' : 'off'} spellcheck="false" placeholder=${standard}
      aria-invalid=${isWrong} list=${choices.length ? `choices ${name}` : nothing} .value=${live(given)} @input=${set}>
      ${choices.length ? html`<datalist id="choices ${name}">${choices.map(choice => html`<option>${choice}</option>`)}</datalist>` : nothing}`;
  }

  /** To keep it in a file, to make the same one elsewhere, or to begin with what somebody else has written. */
  #asJson() {
    const secrets = this.#secrets();
    const config = Object.fromEntries(Object.entries(this.#config).map(([name, value]) => [name, secrets.has(name) && !value.startsWith('${') ? HIDDEN : value]));
    const text = JSON.stringify({name: this.#name, config}, null, 2);
    return html`<details class="as-json"><summary>As JSON, as REST and files have it</summary>
      <textarea aria-label="Settings as JSON" spellcheck="false" rows=${Math.min(30, text.split('\n').length + 1)} .value=${text}
        @change=${event => this.attempt(() => this.#taken(event.target.value))}></textarea></details>`;
  }

  /** Passwords, which are shown nowhere. */
  #secrets() {
    return new Set(this.#checked.configs.filter(one => one.definition?.type === 'PASSWORD').map(one => one.value.name));
  }

  async #taken(text) {
    let given;
    try {
      given = JSON.parse(text);
    } catch (broken) {
      throw new Error(`This is no JSON: ${broken.message}`);
    }
    const config = given?.config ?? given;
    if (typeof config !== 'object' || Array.isArray(config)) {
      throw new Error('This is no object of settings.');
    }
    const texts = Object.entries(config).filter(([name, value]) => name !== 'name' && value !== null).map(([name, value]) => [name, String(value)]);
    const old = this.#config;
    this.#config = Object.fromEntries(texts.map(([name, value]) => [name, value === HIDDEN ? old[name] ?? '' : value]));
    this.#config[CLASS] ??= old[CLASS];
    if (this.#isNew) {
      this.#name = given.name ?? config.name ?? this.#name;
    }
    texts.forEach(([name]) => this.#touched.add(name));
    await this.#check();
  }
}
