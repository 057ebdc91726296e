/** The condition of a pipeline object: its problem with cause and fix, its figures, and their charts for the last hour. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {count, rate, seconds} from './figures.js';
import {Pipeline, idOf, refLink} from './pipeline.js';
import {get, path} from './platform.js';

const HISTORY_INTERVAL_MS = 5000;

export const freshness = object => `${object.freshness_at_least ? '≥ ' : ''}${seconds(object.freshness_seconds)}`;

const isPaused = state => state === 'PAUSED' || state === 'STOPPED';
/** An empty group is one without members, which says nothing about a queue's records. */
const stateLabel = state => state === 'EMPTY' ? 'idle' : state.toLowerCase().replaceAll('_', ' ');
const trouble = ({problem, state}) => isPaused(state) ? state.toLowerCase() : problem.stuck ? 'stuck' : 'degraded';

/** @returns {{label: string, tone: 'good'|'bad'|'warn'|'calm'}} one word for the object's condition */
export function condition({problem, waiting_for: waitingFor, state}) {
  const label = waitingFor && !problem?.stuck ? 'waiting' : problem ? trouble({problem, state}) : stateLabel(state);
  return {label, tone: /stuck|fail/.test(label) ? 'bad' : /waiting|degraded|paused|stopped/.test(label) ? 'warn' : /running|streaming|mirroring|stable/.test(label) ? 'good' : 'calm'};
}

export function badge(object) {
  const {label, tone} = condition(object);
  return html`<span class="badge ${tone}">${label}</span>`;
}

/** Renders the cause and the fix of an object that has a problem, and the objects that wait for it. */
export function problemCard(object, pipeline) {
  const {cause, fix} = object.problem;
  const waiting = pipeline.objects.filter(other => other.waiting_for && idOf(other.waiting_for) === idOf(object));
  return html`<section class="problem ${trouble(object) === 'stuck' ? 'bad' : 'warn'}">
    <h2>The ${refLink(object)} is ${trouble(object)}${object.freshness_seconds ? html` <small>${freshness(object)} behind</small>` : nothing}</h2>
    <dl><dt>Cause</dt><dd>${cause}</dd>${fix ? html`<dt>Fix</dt><dd>${fix}</dd>` : nothing}
      ${waiting.length ? html`<dt>Waiting</dt><dd>${waiting.map((other, i) => html`${i ? ', ' : ''}${refLink(other)}`)}</dd>` : nothing}</dl></section>`;
}

export const incompleteNotice = ({incomplete}) => incomplete.length
  ? html`<p class="notice warn" role="status">Objects may be missing or outdated: ${incomplete.join('; ')}.</p>` : nothing;

/** Follows one object while its view is open. Renders nothing if the user may not see the pipeline. */
export class Monitor {
  #view;
  #ref;
  #pipeline;
  #charts = null;
  #isFollowingHistory = false;

  constructor(view, kind, name) {
    this.#view = view;
    this.#ref = {kind, name};
    this.#pipeline = Pipeline.of(view);
  }

  get object() {
    return this.#pipeline.find(this.#ref);
  }

  /** Whether it is known to be the user's own, and not a part of another object. */
  get isOwn() {
    return this.#pipeline.isSettled && !this.#pipeline.ownerOf(this.#ref);
  }

  /** Renders the problem of the object, or of the one that it is a part of, and that of the step that it waits for. */
  banner() {
    const object = this.#pipeline.ownerOf(this.#ref) ?? this.object;
    const troubled = [object?.waiting_for && this.#pipeline.find(object.waiting_for), object].filter(candidate => candidate?.problem);
    return html`${this.#pipeline.ownerNotice(this.#ref)}${incompleteNotice(this.#pipeline)}${troubled.map(one => problemCard(one, this.#pipeline))}`;
  }

  /** The history and the chart library are loaded only once a page shows charts. */
  charts() {
    if (this.object && !this.#isFollowingHistory) {
      this.#isFollowingHistory = true;
      this.#view.watch(() => this.#loadHistory(), HISTORY_INTERVAL_MS);
    }
    const object = this.object;
    return object && this.#charts ? html`<div class="charts history">${this.#charts.freshness_seconds.draw(freshness(object))}
      ${this.#charts.rate.draw(rate(object.rate))}${this.#charts.lag.draw(count(object.lag))}</div>` : nothing;
  }

  async #loadHistory() {
    if (!this.object) {
      return;
    }
    const [{Chart}, history] = await Promise.all([import('./chart.js'), get(path('pipeline', this.#ref.kind, this.#ref.name, 'history'))]);
    if (!this.#charts) {
      this.#charts = {freshness_seconds: new Chart('Freshness', [''], seconds), rate: new Chart('Rate', [''], rate, false), lag: new Chart('Lag', [''], count)};
      this.#view.onClose(() => Object.values(this.#charts).forEach(chart => chart.close()));
    }
    Object.entries(this.#charts).forEach(([field, chart]) => chart.set(history.time, history[field]));
  }
}
