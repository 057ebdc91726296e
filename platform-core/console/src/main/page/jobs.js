/** The pages for stream jobs and their topologies. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {link} from './address.js';
import {openDialog, showToast} from './dialog.js';
import {boxName, drawing} from './drawing.js';
import {Rates, count, rate} from './figures.js';
import {Monitor} from './monitor.js';
import {Pipeline, hiddenHint, internalSwitch, showsInternal} from './pipeline.js';
import {request, get, path} from './platform.js';
import {table} from './table.js';
import {View, empty, state, tabs, breadcrumbs} from './view.js';

const COLUMNS = [
  {title: 'Job', kind: 'name', value: job => job.name, cell: job => html`<a href=${link('jobs', job.name)}>${job.name}</a> ${job.owner}`},
  {title: 'State', value: job => job.state, cell: job => state(job.state)},
  {title: 'Plugin', value: job => `${job.plugin ?? ''} ${job.plugin_version ?? ''}`},
  {title: 'Rate', kind: 'number', value: job => job.rate, cell: job => rate(job.rate)},
  {title: 'Lag', kind: 'number', value: job => job.lag, cell: job => count(job.lag)},
  {title: 'State entries', kind: 'number', value: job => job.state_entries, cell: job => count(job.state_entries)},
];

export class Jobs extends View {
  #rates = new Rates();
  #jobs = null;
  #pipeline = Pipeline.of(this);

  constructor() {
    super();
    this.watch(async () => {
      this.#jobs = (await get('jobs')).map(job => ({...job, rate: job.records === undefined ? undefined : this.#rates.of(job.name, job.records)}));
    });
  }

  draw() {
    const shown = (this.#jobs ?? []).filter(({name}) => showsInternal() || !this.#pipeline.ownerOf({kind: 'job', name}))
      .map(job => ({...job, owner: this.#pipeline.ownerHint({kind: 'job', name: job.name})}));
    const none = empty('There are no stream jobs yet.', html`<p class="hint">A job is a Kafka Streams application packaged as a <a href="#/plugins">plugin</a>.</p>`);
    return html`<header>${breadcrumbs(['Jobs'])}${internalSwitch('Show internal jobs')}<button class="main" @click=${create}>Create job</button></header>${this.statusMessage()}
      ${this.#jobs === null || !this.#pipeline.isSettled ? nothing : html`${shown.length ? table(COLUMNS, shown) : none}${hiddenHint(this.#jobs.length - shown.length, 'job')}`}`;
  }
}

function create() {
  openDialog({
    title: 'Create job', submitLabel: 'Create',
    body: () => html`<label>Name <input name="name" required maxlength="100" pattern="[a-zA-Z0-9._\\-]+" title="letters, digits, dots, _ and -" autocomplete="off" autofocus></label>
      <label>Job or class name in the plugin <input name="job" required autocomplete="off" spellcheck="false"></label>
      <label>Settings, one per line <textarea name="config" rows="4" spellcheck="false" placeholder="name=value"></textarea></label>`,
    action: async form => {
      const lines = form.get('config').split('\n').map(line => line.trim()).filter(Boolean);
      const invalid = lines.find(line => !line.includes('='));
      if (invalid) {
        throw new Error(`“${invalid}” is not a setting; use name=value.`);
      }
      const config = Object.fromEntries(lines.map(line => [line.slice(0, line.indexOf('=')).trim(), line.slice(line.indexOf('=') + 1).trim()]));
      await request('POST', 'jobs', {name: form.get('name'), job: form.get('job').trim(), config});
      location.hash = `#/jobs/${encodeURIComponent(form.get('name'))}`;
      return `Job ${form.get('name')} started.`;
    },
  });
}

export class Job extends View {
  #name;
  #tab;
  #rates = new Rates();
  #job = null;
  #plan = null;
  #monitor;

  constructor(name, tab = 'plan') {
    super();
    this.#name = name;
    this.#tab = tab;
    this.#monitor = new Monitor(this, 'job', name);
    this.watch(async () => {
      this.#job = await get(path('jobs', name));
      // The topology changes only with the plugin's version, and is unavailable until the job runs.
      if (this.#job.engine && (this.#plan === null || this.#plan.version !== this.#job.plugin_version)) {
        this.#plan = {version: this.#job.plugin_version, text: await get(path('jobs', name, 'plan'))};
      }
    }, 1500);
  }

  draw() {
    const job = this.#job;
    const url = `#/jobs/${encodeURIComponent(this.#name)}`;
    return html`<header>${breadcrumbs(['Jobs', '#/jobs'], [this.#name])}<button @click=${() => this.#restart()}>Restart</button>
        ${this.#monitor.isOwn ? html`<button class="risky" @click=${() => this.#delete()}>Delete</button>` : nothing}</header>
      ${this.statusMessage()}${this.#monitor.banner()}
      ${job === null ? nothing : html`<p class="long">${state(job.state)} ${job.detail}</p>
        ${job.engine ? html`<ul class="figures"><li><b>${rate(this.#rates.of('records', job.records))}</b> records</li><li><b>${count(job.lag)}</b> lag</li>
          <li><b>${count(job.state_entries)}</b> state entries</li><li><b>${count(job.late_records)}</b> late</li><li><b>${count(job.dropped_records)}</b> dropped</li>
          <li><b>${job.tasks}</b> tasks</li></ul>` : nothing}
        ${this.#monitor.charts()}${tabs(url, this.#tab, {plan: 'Topology', text: 'Topology as text', settings: 'Settings'})}
        ${{plan: () => this.#topology(), text: () => html`<pre tabindex="0">${this.#plan?.text}</pre>`, settings: () => this.#settings()}[this.#tab]?.()}`}`;
  }

  #settings() {
    const {args, application_ids: ids = [], system_properties: properties = {}, env = {}} = this.#job;
    const program = args ? {'application.id': ids.join(', '), arguments: args.join(' '), ...Object.fromEntries(Object.entries(properties).map(([key, value]) => [`-D${key}`, value])),
      ...Object.fromEntries(Object.entries(env).map(([name, value]) => [`$${name}`, value]))} : {};
    const all = {job: this.#job.job, ...this.#job.plugin && {plugin: `${this.#job.plugin} ${this.#job.plugin_version}`}, engine: this.#job.engine, ...program, ...this.#job.config};
    return html`<dl class="config">${Object.entries(all).map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;
  }

  #topology() {
    if (!this.#plan) {
      return empty('The topology is available while the job runs.');
    }
    // The plan of a SQL job is a tree of operators, not a Kafka Streams topology.
    return this.#job.plugin ? drawing(parseTopology(this.#plan.text), {label: `Topology of ${this.#name}`, availableWidth: document.querySelector('main')?.clientWidth ?? 1000, width: 216, height: 56,
      content: ({name, subtitle, topic}) => topic ? html`<a class="box topic" href="#/topics/${encodeURIComponent(topic)}" title=${subtitle}><small>${name}</small>${boxName(topic)}</a>`
        : html`<div class="box step" title="${name} ${subtitle}"><small>${subtitle || 'processor'}</small>${boxName(name)}</div>`}) : html`<pre tabindex="0">${this.#plan.text}</pre>`;
  }

  #restart() {
    this.attempt(async () => {
      await request('POST', path('jobs', this.#name, 'restart'));
      showToast(`Job ${this.#name} restarted.`);
    });
  }

  #delete() {
    openDialog({
      title: `Delete ${this.#name}?`, submitLabel: 'Delete', isDestructive: true, body: () => html`<p>The job stops. The records that it has written are kept.</p>`,
      action: async () => {
        await request('DELETE', path('jobs', this.#name));
        location.hash = '#/jobs';
        return `Job ${this.#name} deleted.`;
      },
    });
  }
}

/** Parses a topology in the format of Kafka Streams' TopologyDescription: each node, its details and its successors. */
function parseTopology(text) {
  const boxes = [];
  const arrows = [];
  for (const line of text.split('\n')) {
    const next = /^\s*-->\s*(.*)$/.exec(line);
    if (next) {
      next[1].split(',').map(name => name.trim()).filter(name => name && name !== 'none').forEach(to => arrows.push({from: boxes.at(-1).id, to}));
      continue;
    }
    const step = /^\s+(?:(?:Source|Processor|Sink): )?([^\s:]+)(?: \((.*)\))?$/.exec(line);
    if (step && !line.includes('<--')) {
      const topics = /topics?: \[?([^\],)]+)\]?$/.exec(step[2] ?? '');
      const table = /^table: (.*)$/.exec(step[2] ?? '');
      if (table) {
        arrows.push({from: table[1], to: step[1]});
      }
      boxes.push({id: step[1], name: step[1], subtitle: step[2] ?? '', topic: topics?.[1]});
    }
  }
  const known = new Set(boxes.map(box => box.id));
  return {boxes, arrows: arrows.filter(arrow => known.has(arrow.to))};
}
