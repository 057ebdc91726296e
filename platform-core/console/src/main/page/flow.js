/** The live data flow graph, below what is wrong with it. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {parameter} from './address.js';
import {box, flowDrawing} from './boxes.js';
import {Rates, count} from './figures.js';
import {graph, lineage} from './graph.js';
import {incompleteNotice, problemCard} from './monitor.js';
import {Pipeline, internalSwitch, refLink, showsInternal} from './pipeline.js';
import {get, unlessForbidden} from './platform.js';
import {filterField, matches} from './table.js';
import {View, empty, notice, state, breadcrumbs} from './view.js';

/** The kinds of findings that the pipeline names differently. */
const FINDING_KINDS = new Map([['task', 'connector'], ['materialized view', 'view'], ['share group', 'queue']]);

export class Flow extends View {
  #pipeline = Pipeline.of(this);
  #rates = new Rates();
  #topics = null;
  #groups = [];
  #status = null;

  /** Each source has its own poll, so that the problems are shown even while the brokers do not respond. */
  constructor() {
    super();
    this.watch(async () => {
      this.#topics = (await get('console/data/topics')).topics.map(topic => ({...topic, rate: this.#rates.of(topic.name, topic.in)}));
    }, 1000);
    this.watch(async () => {
      const [groups, {topics}] = await Promise.all([unlessForbidden(get('console/data/groups')), get('console/data/topics')]);
      this.#groups = (groups?.groups ?? []).map(group => ({...group, rates: this.#consumedRates(group, topics)}));
    });
    let maySeeStatus = true;
    this.watch(async () => {
      this.#status = maySeeStatus ? await unlessForbidden(get('status')) : null;
      maySeeStatus = this.#status !== null;
    }, 3000);
  }

  /** Consumed = produced - lag. */
  #consumedRates(group, topics) {
    return new Map(topics.filter(({name}) => typeof group.topics[name] === 'number')
      .map(({name, in: produced}) => [name, this.#rates.of(`${name} ${group.id}`, produced - group.topics[name])]));
  }

  draw() {
    const pipeline = this.#pipeline;
    const troubled = pipeline.objects.filter(object => object.problem).toSorted((a, b) => b.first_stuck - a.first_stuck);
    return html`<header>${breadcrumbs(['Flow'])}${filterField('Search the flow')}${pipeline.objects.length ? internalSwitch('Show parts') : nothing}</header>
      ${this.statusMessage()}
      ${pipeline.isForbidden ? notice('You do not have permission to see connectors and jobs, SQL objects, copies or mirrors, so they are left out.') : nothing}
      ${pipeline.isSettled ? html`${incompleteNotice(pipeline)}${troubled.map(object => problemCard(object, pipeline))}${this.#findings()}${this.#flow()}` : nothing}`;
  }

  /** Renders the findings that no problem card explains. One about a part gets the name of its owner. */
  #findings() {
    const findings = (this.#status?.health ?? []).filter(finding => finding.state !== 'OK').map(finding => {
      const subject = {kind: FINDING_KINDS.get(finding.kind) ?? finding.kind, name: finding.kind === 'task' ? finding.name.replace(/-\d+$/, '') : finding.name};
      return {...finding, object: this.#pipeline.ownerOf(subject) ?? this.#pipeline.find(subject)};
    }).filter(({object}) => !object?.problem && !object?.waiting_for);
    return findings.length ? html`<ul class="findings">${findings.map(finding => html`<li class=${finding.state === 'STARTING' ? 'calm' : nothing}>${state(finding.state)}
      <b>${finding.object ? refLink(finding.object) : `${finding.kind} ${finding.name}`}</b> ${finding.detail}</li>`)}</ul>` : nothing;
  }

  #flow() {
    const search = parameter('find');
    const all = graph(this.#pipeline, {topics: this.#topics ?? [], groups: this.#groups, hasParts: showsInternal()});
    const shown = lineage(all, node => matches(node.name));
    const idle = all.idle.filter(node => matches(node.name));
    if (!shown.boxes.length && !idle.length) {
      return this.#topics === null || this.problem ? nothing : search ? empty(`No name matches “${search}”.`) : empty('Nothing flows here yet.', html`
        <p><a class="button main" href="#/sql">Write SQL</a> <a class="button" href="#/new/connector">Create a connector</a> <a class="button" href="#/topics">Create a topic</a></p>
        <p class="hint" ?hidden=${!this.#status}>Or point any Kafka client at <code>${this.#status?.listen.kafka}</code>. <code>millrace demo</code> runs a complete example.</p>`);
    }
    return html`${shown.boxes.length ? flowDrawing(shown, 'Data flow', {hasTopics: this.#topics !== null}) : nothing}
      ${idle.length ? html`<h2>${shown.boxes.length ? 'Other topics' : 'Topics'}</h2><div class="idle">${idle.map(node => box(node))}</div>` : nothing}
      ${all.hidden && !search ? html`<p class="hint"><a href="#/topics">${count(all.hidden)} more</a></p>` : nothing}`;
  }
}
