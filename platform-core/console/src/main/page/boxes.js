/** Renders the data flow graph's boxes. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {boxName, drawing} from './drawing.js';
import {count, plural, rate} from './figures.js';
import {condition, freshness} from './monitor.js';
import {hrefOf, typeOf} from './pipeline.js';

/** @param {{hasTopics?: boolean, current?: string}} options whether the topics were loaded, and the ID of the box to highlight */
export function flowDrawing(shown, label, options = {}) {
  // The title names each box's targets, for screen readers.
  const targets = node => shown.arrows.filter(arrow => arrow.from === node.id && !arrow.isPart).map(arrow => arrow.to);
  return drawing(shown, {label, availableWidth: document.querySelector('main')?.clientWidth ?? 1000, height: 84, content: node => box(node, options, targets(node))});
}

/** @param {import('./graph.js').Box} node */
export function box(node, {hasTopics = false, current} = {}, targets = []) {
  const title = `${node.id}${targets.length ? `, flows to ${targets.join(', ')}` : ''}`;
  if (node.kind === 'external') {
    const [, host, database, table] = /^([^/\s]+:\d+)\/(\S+)(?: (.+))?$/.exec(node.name) ?? [];
    return html`<div class="box external" title=${title}><small>${table ? `table in ${database}` : database ? 'database' : 'external'}</small>
      ${boxName(table ?? database ?? node.name)}<span><i>${host}</i></span></div>`;
  }
  const {subtitle, tone = '', lines} = node.object ? ofObject(node.object) : node.kind === 'topic' ? ofTopic(node.topic, hasTopics) : ofGroup(node.group);
  return html`<a class="box ${node.kind} ${tone} ${node.isPart ? 'part' : ''}" href=${hrefOf(node)} title=${title} aria-current=${node.id === current ? 'true' : nothing}>
    <small>${typeOf(node.kind, subtitle)}</small>${boxName(node.name)}${lines}</a>`;
}

function ofObject(object) {
  const {label, tone} = condition(object);
  return {subtitle: object.subtitle, tone, lines: html`<span class="condition"><em>${label}</em> <i>${object.rate === null ? '' : rate(object.rate)}</i></span>
    <span class="freshness">${object.freshness_seconds === null ? html`<i>freshness –</i>` : `${freshness(object)} behind`}<i>${object.lag > 0 ? ` · lag ${count(object.lag)}` : ''}</i></span>`};
}

function ofTopic(topic, hasTopics) {
  if (!topic) {
    return {subtitle: hasTopics ? 'not found' : ''};
  }
  return {tone: topic.leaderless ? 'bad' : '', lines: html`${topic.leaderless ? html`<span class="condition"><em>${topic.leaderless} offline</em></span>` : nothing}
    <span><i>${[topic.rate !== undefined && rate(topic.rate), topic.kept !== null && plural(topic.kept, 'message')].filter(Boolean).join(' · ')}</i></span>`};
}

const ofGroup = group => ({lines: typeof group?.members === 'number' ? html`<span><i>${plural(group.members, 'member')}</i></span>` : nothing});
