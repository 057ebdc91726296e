/** The connector pages: status, tasks, record errors and actions. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {link} from './address.js';
import {openDialog, showToast} from './dialog.js';
import {Rates, count, rate, time} from './figures.js';
import {Monitor} from './monitor.js';
import {Pipeline, hiddenHint, internalSwitch, showsInternal} from './pipeline.js';
import {request, get, path} from './platform.js';
import {NATURAL, table} from './table.js';
import {View, empty, state, tabs, breadcrumbs} from './view.js';

const errorsOf = connector => connector.metrics.tasks.reduce((sum, task) => sum + task.errors, 0);
const metricColumn = (title, value, format = count) => ({title, kind: 'number', value, cell: row => format(value(row))});

const CONNECTOR_COLUMNS = [
  {title: 'Connector', kind: 'name', value: connector => connector.name, cell: connector => html`<a href=${link('connectors', connector.name)}>${connector.name}</a> ${connector.owner}`},
  {title: 'State', value: connector => worstState(connector.status), cell: connector => state(worstState(connector.status))},
  {title: 'Type', value: connector => `${connector.info.type} · ${shortClass(connector.info.config['connector.class'])}`},
  metricColumn('Rate', connector => connector.rate, rate), metricColumn('Lag', connector => connector.metrics.lag), metricColumn('Errors', errorsOf),
];
const TASK_COLUMNS = [
  {title: 'Task', kind: 'number', value: task => task.id},
  {title: 'State', value: displayState, cell: task => state(displayState(task))},
  metricColumn('Rate', task => task.rate, rate), metricColumn('Records', task => task.records), metricColumn('Lag', task => task.lag), metricColumn('Errors', task => task.errors),
  metricColumn('Skipped', task => task.skipped), {title: 'Last commit', value: task => task.last_commit_ms, cell: task => time(task.last_commit_ms)},
];

export class Connectors extends View {
  #rates = new Rates();
  #connectors = null;
  #pipeline = Pipeline.of(this);

  constructor() {
    super();
    this.watch(async () => {
      this.#connectors = connectorList(await get('connectors?expand=status&expand=info&expand=metrics'))
        .map(connector => ({...connector, rate: this.#rates.of(connector.name, connector.metrics.records ?? 0)})).sort((a, b) => NATURAL.compare(a.name, b.name));
    });
  }

  draw() {
    const shown = (this.#connectors ?? []).filter(({name}) => showsInternal() || !this.#pipeline.ownerOf({kind: 'connector', name}))
      .map(connector => ({...connector, owner: this.#pipeline.ownerHint({kind: 'connector', name: connector.name})}));
    const none = empty('There are no connectors yet. A connector moves data between Kafka and another system.');
    return html`<header>${breadcrumbs(['Connectors'])}${internalSwitch('Show internal connectors')}<a class="button main" href="#/new/connector">Create connector</a></header>${this.statusMessage()}
      ${this.#connectors === null || !this.#pipeline.isSettled ? nothing
        : html`${shown.length ? table(CONNECTOR_COLUMNS, shown) : none}${hiddenHint(this.#connectors.length - shown.length, 'connector')}`}`;
  }
}

export class Connector extends View {
  #name;
  #tab;
  #rates = new Rates();
  #status = null;
  #monitor;
  #metrics = null;
  #tabData = null;

  constructor(name, part = 'tasks') {
    super();
    this.#name = name;
    this.#tab = part;
    this.#monitor = new Monitor(this, 'connector', name);
    this.watch(() => this.#load(), 1500);
  }

  async #load() {
    const parts = {errors: 'errors', settings: 'config', tasks: 'topics'};
    // The health route returns 503 whenever it has a finding.
    [this.#status, this.#metrics, this.#tabData] = await Promise.all(['status', 'metrics', parts[this.#tab]].map(part => get(path('connectors', this.#name, part))));
  }

  draw() {
    const url = `#/connectors/${encodeURIComponent(this.#name)}`;
    const currentState = this.#status?.connector.state;
    const actionButton = (method, part, text) => html`<button @click=${() => this.#perform(method, part, text)}>${text}</button>`;
    return html`<header>${breadcrumbs(['Connectors', '#/connectors'], [this.#name])}
        ${currentState === 'PAUSED' || currentState === 'STOPPED' ? actionButton('PUT', 'resume', 'Resume') : actionButton('PUT', 'pause', 'Pause')}
        ${actionButton('POST', 'restart?includeTasks=true', 'Restart')}
        ${this.#monitor.isOwn ? html`<a class="button" href="#/edit/connector/${encodeURIComponent(this.#name)}">Edit</a>
          <button class="risky" @click=${() => this.#delete()}>Delete</button>` : nothing}</header>
      ${this.#monitor.banner()}${tabs(url, this.#tab, {tasks: 'Tasks', errors: 'Errors', settings: 'Settings'})}
      ${this.statusMessage()}
      ${this.#status === null ? nothing : {tasks: () => this.#tasks(), errors: () => this.#errors(), settings: () => this.#settings()}[this.#tab]?.()}`;
  }

  #tasks() {
    const {connector, tasks, type} = this.#status;
    const topics = this.#tabData[this.#name]?.topics ?? [];
    return html`<p>${state(worstState(this.#status))} ${type} ${connector.version ?? ''}${topics.length ? html`, ${type === 'sink' ? 'reads' : 'writes'}
        ${topics.map((topic, i) => html`${i ? ', ' : ''}<a href="#/topics/${encodeURIComponent(topic)}">${topic}</a>`)}` : nothing}</p>
      ${this.#monitor.charts()}${connector.trace ? trace(connector.trace) : nothing}
      ${tasks.length === 0 ? empty('The connector has no tasks.') : html`${table(TASK_COLUMNS, tasks.map(task => {
        const metrics = this.#metrics.tasks.find(candidate => candidate.id === task.id) ?? {};
        return {...metrics, ...task, rate: this.#rates.of(task.id, metrics.records ?? 0)};
      }))}${tasks.filter(task => task.trace).map(task => html`<h2>Task ${task.id}</h2>${trace(task.trace)}`)}`}`;
  }

  #errors() {
    const all = this.#tabData.tasks.flatMap(task => task.errors.map(error => ({...error, task: task.id}))).sort((a, b) => b.time_ms - a.time_ms);
    return all.length === 0 ? empty('No errors since the connector started.') : html`<ul class="errors">${all.map(error => html`<li>
      <p><time>${time(error.time_ms)}</time> ${state(error.fate)} ${error.message ?? error.exception}</p>
      <p class="hint">task ${error.task}${error.stage ? `, stage: ${error.stage.toLowerCase().replaceAll('_', ' ')}` : ''}${error.record
        ? html`, ${recordPosition(error.record)}` : nothing}</p></li>`)}</ul>`;
  }

  #settings() {
    return html`<dl class="config">${Object.entries(this.#tabData).sort().map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;
  }

  async #perform(method, part, text) {
    if (await this.attempt(async () => {
      await request(method, `${path('connectors', this.#name)}/${part}`);
      await this.#load();
    })) {
      showToast(`${text}: done.`);
    }
  }

  #delete() {
    openDialog({
      title: `Delete ${this.#name}?`, submitLabel: 'Delete', isDestructive: true, body: () => html`<p>Its topics are kept. A new connector with the same name resumes from its offsets.</p>`,
      action: async () => {
        await request('DELETE', path('connectors', this.#name));
        location.hash = '#/connectors';
        return `Connector ${this.#name} deleted.`;
      },
    });
  }
}

/** Describes the record's position, with a link if it is in a topic. */
function recordPosition(record) {
  const {topic, partition, offset, ...more} = record;
  const rest = Object.entries(more).map(([name, value]) => `${name} ${value}`).join(', ');
  const url = partition === undefined || offset === undefined ? link('topics', topic) : link('topics', topic, 'messages', partition, offset);
  return html`record ${topic ? html`<a href=${url}>${topic}</a>` : nothing}${partition === undefined ? '' : ` partition ${partition}`}${offset === undefined
    ? '' : ` offset ${offset}`} ${rest}`;
}

function trace(text) {
  return html`<details class="trace"><summary>${text.split('\n')[0]}</summary><pre tabindex="0">${text}</pre></details>`;
}

/** Lists the connectors of an expanded GET /connectors. Fills in the parts that are missing during creation or deletion. */
function connectorList(connectors) {
  return Object.entries(connectors).map(([name, connector]) => ({name, status: connector.status ?? {connector: {state: 'UNKNOWN'}, tasks: []},
    info: {type: 'unknown', config: {}, ...connector.info}, metrics: {tasks: [], ...connector.metrics}, topics: connector.topics ?? []}));
}

export function shortClass(name = '') {
  return name.split('.').at(-1).replace(/Connector$/, '').replace(/([a-z])([A-Z])/g, '$1 $2').replace(/^(Cdc|Jdbc|Http|Json)\b/, word => word.toUpperCase());
}

/** Returns the state of a connector or task, or DEGRADED if it runs with an unresolved error. */
function displayState({state, trace}) {
  return trace && (state === 'RUNNING' || state === 'RESTARTING') ? 'DEGRADED' : state;
}

/** Returns FAILED or DEGRADED if the connector or any task is, and otherwise the connector's state. */
function worstState({connector, tasks}) {
  const states = [connector, ...tasks].map(displayState);
  return ['FAILED', 'DEGRADED'].find(state => states.includes(state)) ?? connector.state;
}
