/** Stream jobs, and the plan of one. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {link} from './address.js';
import {askFor, say} from './dialog.js';
import {boxName, drawing} from './drawing.js';
import {Rates, count, rate} from './figures.js';
import {ask, get, path} from './platform.js';
import {table} from './table.js';
import {View, empty, state, tabs, trail} from './view.js';

const COLUMNS = [
  {title: 'Job', kind: 'name', value: job => job.name, cell: job => html`<a href=${link('jobs', job.name)}>${job.name}</a>`},
  {title: 'State', value: job => job.state, cell: job => state(job.state)},
  {title: 'Plugin', value: job => `${job.plugin ?? ''} ${job.plugin_version ?? ''}`},
  {title: 'Rate', kind: 'number', value: job => job.rate, cell: job => rate(job.rate)},
  {title: 'Lag', kind: 'number', value: job => job.lag, cell: job => count(job.lag)},
  {title: 'State entries', kind: 'number', value: job => job.state_entries, cell: job => count(job.state_entries)},
];

export class Jobs extends View {
  #rates = new Rates();
  #jobs = null;

  constructor() {
    super();
    this.watch(async () => {
      this.#jobs = (await get('jobs')).map(job => ({...job, rate: job.records === undefined ? undefined : this.#rates.of(job.name, job.records)}));
    });
  }

  draw() {
    return html`<header>${trail(['Jobs'])}<button class="main" @click=${create}>Create job</button></header>${this.trouble()}
      ${this.#jobs === null ? nothing : this.#jobs.length === 0 ? empty('No stream job runs.', html`<p class="hint">A job is a program for Kafka Streams in a <a href="#/plugins">plugin</a>.</p>`)
        : table(COLUMNS, this.#jobs)}`;
  }
}

function create() {
  askFor({
    title: 'Create job', act: 'Create',
    body: () => html`<label>Name <input name="name" required maxlength="100" pattern="[a-zA-Z0-9._\\-]+" title="letters, digits, dots, _ and -" autocomplete="off" autofocus></label>
      <label>Job or class, as its plugin has it <input name="job" required autocomplete="off" spellcheck="false"></label>
      <label>Settings, one a line <textarea name="config" rows="4" spellcheck="false" placeholder="name=value"></textarea></label>`,
    action: async form => {
      const lines = form.get('config').split('\n').map(line => line.trim()).filter(Boolean);
      const wrong = lines.find(line => !line.includes('='));
      if (wrong) {
        throw new Error(`“${wrong}” has no = in it.`);
      }
      const config = Object.fromEntries(lines.map(line => [line.slice(0, line.indexOf('=')).trim(), line.slice(line.indexOf('=') + 1).trim()]));
      await ask('POST', 'jobs', {name: form.get('name'), job: form.get('job').trim(), config});
      location.hash = `#/jobs/${encodeURIComponent(form.get('name'))}`;
      return `Job ${form.get('name')} is started.`;
    },
  });
}

export class Job extends View {
  #name;
  #part;
  #rates = new Rates();
  #job = null;
  #plan = null;

  constructor(name, part = 'plan') {
    super();
    this.#name = name;
    this.#part = part;
    this.watch(async () => {
      this.#job = await get(path('jobs', name));
      // A plan changes with the plugin's version only, but there is none before the job runs.
      if (this.#job.engine && this.#plan?.version !== this.#job.plugin_version) {
        this.#plan = {version: this.#job.plugin_version, text: await get(path('jobs', name, 'plan'))};
      }
    }, 1500);
  }

  draw() {
    const job = this.#job;
    const at = `#/jobs/${encodeURIComponent(this.#name)}`;
    return html`<header>${trail(['Jobs', '#/jobs'], [this.#name])}<button @click=${() => this.#restart()}>Restart</button>
        <button class="risky" @click=${() => this.#delete()}>Delete</button></header>
      ${tabs(at, this.#part, {plan: 'Plan', text: 'Plan as text', settings: 'Settings'})}${this.trouble()}
      ${job === null ? nothing : html`<p>${state(job.state)} ${job.detail}</p>
        ${job.engine ? html`<ul class="figures"><li><b>${rate(this.#rates.of('records', job.records))}</b> records</li><li><b>${count(job.lag)}</b> lag</li>
          <li><b>${count(job.state_entries)}</b> entries of state</li><li><b>${count(job.late_records)}</b> late</li><li><b>${count(job.dropped_records)}</b> dropped</li>
          <li><b>${job.tasks}</b> tasks</li></ul>` : nothing}
        ${{plan: () => this.#drawn(), text: () => html`<pre tabindex="0">${this.#plan?.text}</pre>`, settings: () => this.#settings()}[this.#part]?.()}`}`;
  }

  #settings() {
    const all = {job: this.#job.job, plugin: `${this.#job.plugin} ${this.#job.plugin_version}`, engine: this.#job.engine, ...this.#job.config};
    return html`<dl class="config">${Object.entries(all).map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;
  }

  #drawn() {
    return this.#plan ? drawing(steps(this.#plan.text), {label: `Plan of ${this.#name}`, room: document.querySelector('main')?.clientWidth ?? 1000, width: 216, height: 56,
      content: ({name, about, topic}) => topic ? html`<a class="box topic" href="#/topics/${encodeURIComponent(topic)}" title=${about}><small>${name}</small>${boxName(topic)}</a>`
        : html`<div class="box step" title="${name} ${about}"><small>${about || 'step'}</small>${boxName(name)}</div>`}) : nothing;
  }

  #restart() {
    this.attempt(async () => {
      await ask('POST', path('jobs', this.#name, 'restart'));
      say(`Job ${this.#name} is started again.`);
    });
  }

  #delete() {
    askFor({
      title: `Delete ${this.#name}?`, act: 'Delete', isRisky: true, body: () => html`<p>It stops. What it has written stays.</p>`,
      action: async () => {
        await ask('DELETE', path('jobs', this.#name));
        location.hash = '#/jobs';
        return `Job ${this.#name} is deleted.`;
      },
    });
  }
}

/** A plan's text has the form of Kafka Streams' own descriptions: a step, what it is about, and the steps after it. */
function steps(text) {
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
      boxes.push({id: step[1], name: step[1], about: step[2] ?? '', topic: topics?.[1]});
    }
  }
  const known = new Set(boxes.map(box => box.id));
  return {boxes, arrows: arrows.filter(arrow => known.has(arrow.to))};
}
