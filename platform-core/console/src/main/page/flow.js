/** The live data flow graph. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {parameter} from './address.js';
import {boxName, drawing} from './drawing.js';
import {Rates, count, rate, plural} from './figures.js';
import {filterGraph, graph} from './graph.js';
import {unreachableSince, get, unlessForbidden} from './platform.js';
import {filterField} from './table.js';
import {View, empty, notice, state, breadcrumbs} from './view.js';

const KINDS = {source: 'source', sink: 'sink', job: 'job', topic: 'topic', group: 'group'};
const SOURCES = {connectors: 'connectors?expand=status&expand=info&expand=metrics&expand=topics', jobs: 'jobs', 'consumer groups': 'console/data/groups'};

export class Flow extends View {
  #rates = new Rates();
  #graph = null;
  #status = null;
  /** Sources that the user may not read; they are not requested again. */
  #forbidden = new Set();
  #failures = [];

  constructor() {
    super();
    this.watch(async () => {
      const failures = [];
      const [connectors, jobs, groups, {topics}] = await Promise.all([...Object.keys(SOURCES).map(name => this.#loadSource(name, failures)), get('console/data/topics')]);
      this.#graph = graph({connectors: connectors ?? {}, jobs: jobs ?? [], topics, groups: groups?.groups ?? []}, this.#rates);
      this.#failures = failures;
    }, 1000);
    let maySeeStatus = true;
    this.watch(async () => {
      this.#status = maySeeStatus ? await unlessForbidden(get('status')) : null;
      maySeeStatus = this.#status !== null;
    }, 5000);
  }

  /** Loads one source. If it fails, the graph is drawn without it. */
  async #loadSource(name, failures) {
    try {
      return this.#forbidden.has(name) ? null : await get(SOURCES[name]);
    } catch (error) {
      if (error.status === 403) {
        this.#forbidden.add(name);
      } else if (error.status !== 0 || !unreachableSince) {
        failures.push(`Cannot load the ${name}: ${error.message}`);
      }
      return null;
    }
  }

  draw() {
    const forbidden = Object.keys(SOURCES).filter(name => this.#forbidden.has(name));
    return html`<header>${breadcrumbs(['Flow'])}${filterField('Search the flow')}</header>
      ${this.statusMessage()}${this.#failures.map(failure => html`<p class="trouble">${failure}</p>`)}
      ${forbidden.length ? notice(`You do not have permission to see ${forbidden.join(' and ')}, so they are left out.`) : nothing}
      ${this.#health()}${this.#graph ? this.#flow(parameter('find')) : nothing}`;
  }

  #health() {
    const findings = this.#status?.health.filter(finding => finding.state !== 'OK') ?? [];
    return findings.length ? html`<ul class="findings">${findings.map(finding => html`<li>${state(finding.state)} <b>${finding.kind} ${finding.name}</b> ${finding.detail}</li>`)}</ul>` : nothing;
  }

  #flow(search) {
    const shown = filterGraph(this.#graph, search);
    if (!shown.boxes.length && !shown.idle.length) {
      return search ? empty(`No name matches “${search}”.`) : empty('Nothing flows here yet.', html`
        <p><a class="button" href="#/new/connector">Create a connector</a> <a class="button" href="#/topics">Create a topic</a></p>
        <p class="hint" ?hidden=${!this.#status}>Or point any Kafka client at <code>${this.#status?.listen.kafka}</code>. <code>millrace demo</code> runs a complete example.</p>`);
    }
    return html`${shown.boxes.length ? drawing(shown, {label: 'Data flow', availableWidth: document.querySelector('main')?.clientWidth ?? 1000, content: boxWithTargets(shown)}) : nothing}
      ${shown.idle.length ? html`<h2>${shown.boxes.length ? 'Other topics' : 'Topics'}</h2><div class="idle">${shown.idle.map(node => box(node))}</div>` : nothing}
      ${shown.hidden ? html`<p class="hint"><a href="#/topics">${count(shown.hidden)} more</a></p>` : nothing}`;
  }
}

/** Adds each box's outgoing arrows to its title, for screen readers. */
const boxWithTargets = shown => node => {
  const next = shown.arrows.filter(arrow => arrow.from === node.id).map(arrow => arrow.to);
  return box(node, next.length ? `, flows to ${next.join(', ')}` : '');
};

function box(node, targets = '') {
  const isFailed = /FAIL/i.test(node.state);
  return html`<a class="box ${node.kind} ${isFailed ? 'bad' : ''}" href=${node.href} title="${node.kind} ${node.name}${targets}">
    <small>${KINDS[node.kind]}${node.subtitle ? ` · ${node.subtitle}` : ''}</small>${boxName(node.name)}
    <span>${isFailed ? 'failed' : node.state && !/RUNNING/i.test(node.state) ? node.state.toLowerCase() : node.rate === undefined ? nothing : rate(node.rate)}
      ${(node.kept ?? null) === null ? nothing : html`<i>${plural(node.kept, 'message')}</i>`}${node.errors ? html`<i class="errors">${count(node.errors)} errors</i>` : nothing}</span></a>`;
}
