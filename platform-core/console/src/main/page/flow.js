/** Data's way through the platform, live. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {parameter} from './address.js';
import {boxName, drawing} from './drawing.js';
import {Rates, count, rate, some} from './figures.js';
import {around, graph} from './graph.js';
import {awaySince, get, unlessForbidden} from './platform.js';
import {filterField} from './table.js';
import {View, empty, notice, state, trail} from './view.js';

const KINDS = {source: 'source', sink: 'sink', job: 'job', topic: 'topic', group: 'group'};
const SOURCES = {connectors: 'connectors?expand=status&expand=info&expand=metrics&expand=topics', jobs: 'jobs', 'consumer groups': 'console/data/groups'};

export class Flow extends View {
  #rates = new Rates();
  #told = null;
  #status = null;
  /** Sources that the user may not read; they are not asked again. */
  #forbidden = new Set();
  #failures = [];

  constructor() {
    super();
    this.watch(async () => {
      const failures = [];
      const [connectors, jobs, groups, {topics}] = await Promise.all([...Object.keys(SOURCES).map(name => this.#part(name, failures)), get('console/data/topics')]);
      this.#told = graph({connectors: connectors ?? {}, jobs: jobs ?? [], topics, groups: groups?.groups ?? []}, this.#rates);
      this.#failures = failures;
    }, 1000);
    let maySeeStatus = true;
    this.watch(async () => {
      this.#status = maySeeStatus ? await unlessForbidden(get('status')) : null;
      maySeeStatus = this.#status !== null;
    }, 5000);
  }

  /** The flow is drawn without a source that fails. */
  async #part(name, failures) {
    try {
      return this.#forbidden.has(name) ? null : await get(SOURCES[name]);
    } catch (refused) {
      if (refused.status === 403) {
        this.#forbidden.add(name);
      } else if (refused.status !== 0 || !awaySince) {
        failures.push(`The ${name} are missing: ${refused.message}`);
      }
      return null;
    }
  }

  draw() {
    const forbidden = Object.keys(SOURCES).filter(name => this.#forbidden.has(name));
    return html`<header>${trail(['Flow'])}${filterField('Search the flow')}</header>
      ${this.trouble()}${this.#failures.map(failure => html`<p class="trouble">${failure}</p>`)}
      ${forbidden.length ? notice(`You do not have permission to see ${forbidden.join(' and ')}, so they are left out.`) : nothing}
      ${this.#health()}${this.#told ? this.#flow(parameter('find')) : nothing}`;
  }

  #health() {
    const findings = this.#status?.health.filter(one => one.state !== 'OK') ?? [];
    return findings.length ? html`<ul class="findings">${findings.map(one => html`<li>${state(one.state)} <b>${one.kind} ${one.name}</b> ${one.detail}</li>`)}</ul>` : nothing;
  }

  #flow(wanted) {
    const shown = around(this.#told, wanted);
    if (!shown.boxes.length && !shown.idle.length) {
      return wanted ? empty(`Nothing here has “${wanted}” in its name.`) : empty('Nothing flows here yet.', html`
        <p><a class="button" href="#/new/connector">Create a connector</a> <a class="button" href="#/topics">Create a topic</a></p>
        <p class="hint" ?hidden=${!this.#status}>Or point any Kafka client at <code>${this.#status?.listen.kafka}</code>. <code>millrace demo</code> shows the whole platform at work.</p>`);
    }
    return html`${shown.boxes.length ? drawing(shown, {label: 'Data’s way through the platform', room: document.querySelector('main')?.clientWidth ?? 1000, content: described(shown)}) : nothing}
      ${shown.idle.length ? html`<h2>${shown.boxes.length ? 'Other topics' : 'Topics'}</h2><div class="idle">${shown.idle.map(one => box(one))}</div>` : nothing}
      ${shown.hidden ? html`<p class="hint"><a href="#/topics">${count(shown.hidden)} more</a></p>` : nothing}`;
  }
}

/** Whoever does not see the arrows hears where they lead. */
const described = shown => one => {
  const next = shown.arrows.filter(arrow => arrow.from === one.id).map(arrow => arrow.to);
  return box(one, next.length ? `, leads to ${next.join(', ')}` : '');
};

function box(one, leads = '') {
  const isBad = /FAIL/i.test(one.state);
  return html`<a class="box ${one.kind} ${isBad ? 'bad' : ''}" href=${one.at} title="${one.kind} ${one.name}${leads}">
    <small>${KINDS[one.kind]}${one.about ? ` · ${one.about}` : ''}</small>${boxName(one.name)}
    <span>${isBad ? 'failed' : one.state && !/RUNNING/i.test(one.state) ? one.state.toLowerCase() : one.rate === undefined ? nothing : rate(one.rate)}
      ${(one.kept ?? null) === null ? nothing : html`<i>${some(one.kept, 'message')}</i>`}${one.errors ? html`<i class="errors">${count(one.errors)} errors</i>` : nothing}</span></a>`;
}
