/** Builds the data flow graph from the pipeline's objects, and from the topics and consumer groups around them. Pure. */

import {idOf, isPlatformTopic} from './pipeline.js';

const MAX_IDLE_TOPICS = 12;

/**
 * @typedef {{id: string, kind: string, name: string, object?: object, topic?: object, group?: object, isPart?: boolean}} Box
 * @typedef {{from: string, to: string, isMoving?: boolean, isPart?: boolean, rate?: number, lag?: number}} Arrow
 */

/**
 * @param {import('./pipeline.js').Pipeline} pipeline
 * @param {{topics?: object[], groups?: object[], hasParts?: boolean}} options topics have a rate, and groups one for each topic
 * @returns {{boxes: Box[], arrows: Arrow[], idle: Box[], hidden: number}} idle are topics with no known producer or
 *   consumer; hidden counts the idle topics that are not shown
 */
export function graph(pipeline, {topics = [], groups = [], hasParts = false} = {}) {
  const boxes = new Map();
  const arrows = new Map();
  const known = new Map(topics.map(topic => [topic.name, topic]));
  const boxOf = ({kind, name}) => ({id: idOf({kind, name}), kind, name, object: pipeline.find({kind, name}), topic: kind === 'topic' ? known.get(name) : undefined,
    group: kind === 'group' ? groups.find(group => group.id === name) : undefined});
  const add = ref => boxes.get(idOf(ref)) ?? boxes.set(idOf(ref), boxOf(ref)).get(idOf(ref));
  const connect = (from, to) => {
    const key = JSON.stringify([from.id, to.id]);
    // An external system and a group have no rate of their own.
    const rates = [from, to].map(box => box.object ?? box.topic).filter(Boolean).map(figures => figures.rate);
    return arrows.get(key) ?? arrows.set(key, {from: from.id, to: to.id, isMoving: rates.length > 0 && rates.every(rate => rate > 0)}).get(key);
  };

  for (const object of pipeline.objects) {
    const box = add(object);
    const others = refs => refs.filter(ref => idOf(ref) !== box.id).map(add);
    others(object.inputs).forEach(input => connect(input, box));
    others(object.outputs).forEach(output => connect(box, output));
  }
  for (const group of groups.filter(({id: name}) => !pipeline.ownerOf({kind: 'group', name}) && !pipeline.find({kind: 'queue', name}))) {
    for (const [name, lag] of Object.entries(group.topics).filter(([topic]) => !isPlatformTopic(known.get(topic) ?? {name: topic}))) {
      const topic = {kind: 'topic', name};
      const arrow = connect(add(pipeline.ownerOf(topic) ?? topic), add({kind: 'group', name: group.id}));
      arrow.lag = sum(arrow.lag, lag);
      arrow.rate = sum(arrow.rate, group.rates?.get(name));
      arrow.isMoving = arrow.rate > 0;
    }
  }
  for (const object of hasParts ? pipeline.objects : []) {
    pipeline.partsOf(object).forEach(part => Object.assign(connect(add(object), Object.assign(add(part), {isPart: true})), {isPart: true, isMoving: false}));
  }
  const idle = topics.filter(topic => !isPlatformTopic(topic)).map(({name}) => boxOf({kind: 'topic', name})).filter(box => !boxes.has(box.id) && !pipeline.ownerOf(box));
  // Topics with traffic come first: an external client produces to them.
  idle.sort((a, b) => (b.topic.rate > 0) - (a.topic.rate > 0));
  return {boxes: [...boxes.values()], arrows: [...arrows.values()], idle: idle.slice(0, MAX_IDLE_TOPICS), hidden: Math.max(0, idle.length - MAX_IDLE_TOPICS)};
}

/** Adds a value that may be unknown. */
const sum = (total, value) => value === undefined || value === null ? total : (total ?? 0) + value;

/** Keeps the boxes that match, and everything upstream and downstream of them. */
export function lineage({boxes, arrows}, matches) {
  const found = boxes.filter(matches).map(box => box.id);
  const included = new Set(found);
  for (const [source, target] of [['from', 'to'], ['to', 'from']]) {
    // A set's iterator also visits what is added meanwhile.
    const reached = new Set(found);
    for (const id of reached) {
      included.add(id);
      arrows.filter(arrow => arrow[source] === id).forEach(arrow => reached.add(arrow[target]));
    }
  }
  return {boxes: boxes.filter(box => included.has(box.id)), arrows: arrows.filter(arrow => included.has(arrow.from) && included.has(arrow.to))};
}
