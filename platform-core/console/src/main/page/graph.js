/** Who writes to which topic and who reads from it, as boxes and arrows, by what the platform tells of its parts. */

import {some} from './figures.js';

const MOST_IDLE_TOPICS = 12;
const INTERNAL = /^__/;
/** Topics that the platform makes for itself. */
export const isInternal = topic => topic.internal || INTERNAL.test(topic.name);

/** @typedef {{id: string, kind: string, name: string, about: string, at: string, rate?: number, state?: string, errors: number}} Box */

/**
 * @param told connectors, jobs, topics and groups as REST answers them
 * @param {import('./figures.js').Rates} rates
 * @returns {{boxes: Box[], arrows: object[], idle: Box[], hidden: number}} idle are topics that nothing here uses, hidden is how many more of them there are
 */
export function graph({connectors, jobs, topics, groups}, rates) {
  const boxes = new Map();
  const arrows = [];
  const known = new Map(topics.map(topic => [topic.name, topic]));
  const pace = (name, total) => total === undefined ? undefined : rates.of(name, total);
  const topic = name => {
    if (!boxes.has(`topic ${name}`)) {
      const found = known.get(name);
      boxes.set(`topic ${name}`, {id: `topic ${name}`, kind: 'topic', name, about: found ? '' : 'not there yet', kept: found?.kept,
        at: `#/topics/${encodeURIComponent(name)}`, rate: pace(`topic ${name}`, found?.in), errors: found?.leaderless ?? 0,
        state: found?.leaderless ? 'failed' : ''});
    }
    return `topic ${name}`;
  };
  const writes = (from, name) => arrows.push({from, to: topic(name), rate: pace(`topic ${name}`, known.get(name)?.in)});
  const reads = (to, name, group) => {
    const lags = groups.find(one => one.id === group)?.topics ?? {};
    const lag = Object.hasOwn(lags, name) ? lags[name] ?? undefined : undefined;
    // What has come, less what still waits.
    const read = lag === undefined || !known.has(name) ? undefined : pace(`${to} ${name}`, known.get(name).in - lag);
    arrows.push({from: topic(name), to, lag, rate: read});
  };

  for (const {name, status, info, metrics, topics: used} of completed(connectors)) {
    const id = `connector ${name}`;
    const isSink = info.type === 'sink';
    boxes.set(id, {id, kind: info.type, name, about: shortClass(info.config['connector.class']), at: `#/connectors/${encodeURIComponent(name)}`,
      rate: pace(id, metrics.records), state: worst(status), errors: metrics.tasks.reduce((sum, task) => sum + task.errors, 0)});
    const wanted = isSink ? (info.config.topics ?? '').split(',').map(one => one.trim()).filter(Boolean) : [];
    new Set([...used, ...wanted]).forEach(one => isSink ? reads(id, one, info.config['consumer.override.group.id'] ?? `connect-${name}`) : writes(id, one));
  }
  for (const job of jobs) {
    const id = `job ${job.name}`;
    boxes.set(id, {id, kind: 'job', name: job.name, about: job.job, at: `#/jobs/${encodeURIComponent(job.name)}`, rate: pace(id, job.records), state: job.state, errors: 0});
    job.reads?.forEach(one => reads(id, one, job.name));
    job.writes?.forEach(one => writes(id, one));
  }
  const inside = new Set([...jobs.map(job => job.name), ...Object.keys(connectors).map(name => `connect-${name}`)]);
  for (const group of groups.filter(one => !inside.has(one.id) && Object.keys(one.topics).length)) {
    const id = `group ${group.id}`;
    boxes.set(id, {id, kind: 'group', name: group.id, about: group.members === null ? '' : some(group.members, 'member'), at: `#/groups/${encodeURIComponent(group.id)}`, errors: 0});
    Object.keys(group.topics).filter(one => !isInternal(known.get(one) ?? {name: one})).forEach(one => reads(id, one, group.id));
  }
  const idle = topics.filter(one => !isInternal(one) && !boxes.has(`topic ${one.name}`)
    && !jobs.some(job => one.name.startsWith(`${job.name}-`) && /-(changelog|repartition)$/.test(one.name)));
  // Those with traffic first: somebody outside writes to them.
  idle.sort((a, b) => (rates.of(`topic ${b.name}`, b.in) ?? 0) - (rates.of(`topic ${a.name}`, a.in) ?? 0));
  const used = boxes.size;
  idle.slice(0, MOST_IDLE_TOPICS).forEach(one => topic(one.name));
  const all = [...boxes.values()];
  return {boxes: all.slice(0, used), arrows, idle: all.slice(used), hidden: Math.max(0, idle.length - MOST_IDLE_TOPICS)};
}

/** A list of the connectors of an expanded GET /connectors. One that is just being created or deleted lacks some parts. */
export function completed(connectors) {
  return Object.entries(connectors).map(([name, one]) => ({name, status: one.status ?? {connector: {state: 'UNKNOWN'}, tasks: []},
    info: {type: 'unknown', config: {}, ...one.info}, metrics: {tasks: [], ...one.metrics}, topics: one.topics ?? []}));
}

/** What has this text in its name, what leads to it and what it leads to. */
export function around({boxes, arrows, idle, hidden}, text) {
  const fits = box => box.name.toLowerCase().includes(text.toLowerCase());
  const found = boxes.filter(fits).map(box => box.id);
  const kept = new Set(found);
  for (const [here, there] of [['from', 'to'], ['to', 'from']]) {
    const open = [...found];
    const seen = new Set(open);
    while (open.length) {
      const id = open.pop();
      kept.add(id);
      arrows.filter(arrow => arrow[here] === id && !seen.has(arrow[there])).forEach(arrow => {
        seen.add(arrow[there]);
        open.push(arrow[there]);
      });
    }
  }
  return {boxes: boxes.filter(box => kept.has(box.id)), arrows: arrows.filter(arrow => kept.has(arrow.from) && kept.has(arrow.to)), idle: idle.filter(fits),
    hidden: text ? 0 : hidden};
}

export function shortClass(name = '') {
  return name.split('.').at(-1).replace(/Connector$/, '').replace(/([a-z])([A-Z])/g, '$1 $2').replace(/^(Cdc|Jdbc|Http|Json)\b/, word => word.toUpperCase());
}

/** Of a connector and its tasks. */
export function worst({connector, tasks}) {
  return tasks.find(task => task.state === 'FAILED')?.state ?? connector.state;
}
