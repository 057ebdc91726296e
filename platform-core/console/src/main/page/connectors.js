/** Connectors: how they fare, what went wrong with which record, and their buttons. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {link} from './address.js';
import {askFor, say} from './dialog.js';
import {Rates, count, rate, time} from './figures.js';
import {completed, shortClass, worst} from './graph.js';
import {ask, get, path} from './platform.js';
import {NATURAL, table} from './table.js';
import {View, empty, state, tabs, trail} from './view.js';

const errorsOf = connector => connector.metrics.tasks.reduce((sum, task) => sum + task.errors, 0);
const figure = (title, value, written = count) => ({title, kind: 'number', value, cell: row => written(value(row))});

const CONNECTOR_COLUMNS = [
  {title: 'Connector', kind: 'name', value: one => one.name, cell: one => html`<a href=${link('connectors', one.name)}>${one.name}</a>`},
  {title: 'State', value: one => worst(one.status), cell: one => state(worst(one.status))},
  {title: 'Type', value: one => `${one.info.type} · ${shortClass(one.info.config['connector.class'])}`},
  figure('Rate', one => one.rate, rate), figure('Lag', one => one.metrics.lag), figure('Errors', errorsOf),
];
const TASK_COLUMNS = [
  {title: 'Task', kind: 'number', value: task => task.id},
  {title: 'State', value: task => task.state, cell: task => state(task.state)},
  figure('Rate', task => task.rate, rate), figure('Records', task => task.records), figure('Lag', task => task.lag), figure('Errors', task => task.errors),
  figure('Skipped', task => task.skipped), {title: 'Last commit', value: task => task.last_commit_ms, cell: task => time(task.last_commit_ms)},
];

export class Connectors extends View {
  #rates = new Rates();
  #all = null;

  constructor() {
    super();
    this.watch(async () => {
      this.#all = completed(await get('connectors?expand=status&expand=info&expand=metrics'))
        .map(one => ({...one, rate: this.#rates.of(one.name, one.metrics.records ?? 0)})).sort((a, b) => NATURAL.compare(a.name, b.name));
    });
  }

  draw() {
    return html`<header>${trail(['Connectors'])}<a class="button main" href="#/new/connector">Create connector</a></header>${this.trouble()}
      ${this.#all === null ? nothing : this.#all.length === 0 ? empty('There are no connectors yet. One brings data in or takes it out.') : table(CONNECTOR_COLUMNS, this.#all)}`;
  }
}

export class Connector extends View {
  #name;
  #part;
  #rates = new Rates();
  #status = null;
  #health = null;
  #metrics = null;
  #more = null;

  constructor(name, part = 'tasks') {
    super();
    this.#name = name;
    this.#part = part;
    this.watch(() => this.#look(), 1500);
  }

  async #look() {
    const parts = {errors: 'errors', settings: 'config', tasks: 'topics'};
    // Its health has the code 503 when there is something to tell.
    [this.#status, this.#metrics, this.#more] = await Promise.all(['status', 'metrics', parts[this.#part]].map(part => get(path('connectors', this.#name, part))));
  }

  draw() {
    const at = `#/connectors/${encodeURIComponent(this.#name)}`;
    const now = this.#status?.connector.state;
    const step = (method, part, text) => html`<button @click=${() => this.#do(method, part, text)}>${text}</button>`;
    return html`<header>${trail(['Connectors', '#/connectors'], [this.#name])}
        ${now === 'PAUSED' || now === 'STOPPED' ? step('PUT', 'resume', 'Resume') : step('PUT', 'pause', 'Pause')}
        ${step('POST', 'restart?includeTasks=true', 'Restart')}
        <a class="button" href="#/edit/connector/${encodeURIComponent(this.#name)}">Change</a>
        <button class="risky" @click=${() => this.#delete()}>Delete</button></header>
      ${tabs(at, this.#part, {tasks: 'Tasks', errors: 'Errors', settings: 'Settings'})}
      ${this.trouble()}
      ${this.#status === null ? nothing : {tasks: () => this.#tasks(), errors: () => this.#errors(), settings: () => this.#settings()}[this.#part]?.()}`;
  }

  #tasks() {
    const {connector, tasks, type} = this.#status;
    const topics = this.#more[this.#name]?.topics ?? [];
    return html`<p>${state(worst(this.#status))} ${type} ${connector.version ?? ''}${topics.length ? html`, ${type === 'sink' ? 'reads' : 'writes'}
        ${topics.map((topic, i) => html`${i ? ', ' : ''}<a href="#/topics/${encodeURIComponent(topic)}">${topic}</a>`)}` : nothing}</p>
      ${connector.trace ? trace(connector.trace) : nothing}
      ${tasks.length === 0 ? empty('It has no tasks.') : html`${table(TASK_COLUMNS, tasks.map(task => {
        const figures = this.#metrics.tasks.find(one => one.id === task.id) ?? {};
        return {...figures, ...task, rate: this.#rates.of(task.id, figures.records ?? 0)};
      }))}${tasks.filter(task => task.trace).map(task => html`<h2>Task ${task.id}</h2>${trace(task.trace)}`)}`}`;
  }

  #errors() {
    const all = this.#more.tasks.flatMap(task => task.errors.map(error => ({...error, task: task.id}))).sort((a, b) => b.time_ms - a.time_ms);
    return all.length === 0 ? empty('Nothing went wrong since it was started.') : html`<ul class="errors">${all.map(error => html`<li>
      <p><time>${time(error.time_ms)}</time> ${state(error.fate)} ${error.message ?? error.exception}</p>
      <p class="hint">task ${error.task}${error.stage ? `, while ${error.stage.toLowerCase().replaceAll('_', ' ')}` : ''}${error.record
        ? html`, ${place(error.record)}` : nothing}</p></li>`)}</ul>`;
  }

  #settings() {
    return html`<dl class="config">${Object.entries(this.#more).sort().map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;
  }

  async #do(method, part, text) {
    if (await this.attempt(async () => {
      await ask(method, `${path('connectors', this.#name)}/${part}`);
      await this.#look();
    })) {
      say(`${text}: done.`);
    }
  }

  #delete() {
    askFor({
      title: `Delete ${this.#name}?`, act: 'Delete', isRisky: true, body: () => html`<p>Its topics stay. One that is made again under this name goes on where it was.</p>`,
      action: async () => {
        await ask('DELETE', path('connectors', this.#name));
        location.hash = '#/connectors';
        return `Connector ${this.#name} is deleted.`;
      },
    });
  }
}

/** Where the record is: a link to it, if it is in a topic. */
function place(record) {
  const {topic, partition, offset, ...more} = record;
  const rest = Object.entries(more).map(([name, value]) => `${name} ${value}`).join(', ');
  const at = partition === undefined || offset === undefined ? link('topics', topic) : link('topics', topic, 'messages', partition, offset);
  return html`record ${topic ? html`<a href=${at}>${topic}</a>` : nothing}${partition === undefined ? '' : ` partition ${partition}`}${offset === undefined
    ? '' : ` offset ${offset}`} ${rest}`;
}

function trace(text) {
  return html`<details class="trace"><summary>${text.split('\n')[0]}</summary><pre tabindex="0">${text}</pre></details>`;
}
