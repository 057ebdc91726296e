/** Boxes and arrows as a picture whose boxes are links. */

import {html, nothing, svg} from './lib/lit-html/lit-html.js';
import {count, rate} from './figures.js';
import {layOut} from './layout.js';

const LEAST_SCALE = 0.75;
const MOST_SCALE = 1.15;
const EDGE = 12;
const LONGEST_NAME = 24;
const narrow = matchMedia('(max-width: 700px)');

/**
 * @param {{boxes: object[], arrows: object[]}} graph
 * @param {{label: string, room: number, width?: number, height?: number, content: (box) => unknown}} look with the width that there is
 */
export function drawing({boxes, arrows}, {label, room, width = 188, height = 68, content}) {
  const hasFigures = arrows.some(arrow => arrow.rate !== undefined || arrow.lag);
  const box = {width: narrow.matches ? Math.min(width, 158) : width, height};
  const inside = room - (narrow.matches ? 46 : 74);
  let isDown = narrow.matches;
  let extent = isDown ? null : stacked(boxes, arrows, {...box, between: hasFigures ? 88 : 34, apart: 22}, false);
  if (isDown || extent.width * LEAST_SCALE > inside) {
    isDown = true;
    extent = stacked(boxes, arrows, {...box, between: 44, apart: 14}, true);
  }
  const natural = extent.width + 2 * EDGE;
  const tall = extent.height + 2 * EDGE;
  const scale = Math.max(LEAST_SCALE, Math.min(isDown ? 1 : MOST_SCALE, inside / natural));
  return html`<div class="drawing"><svg role="group" aria-label=${label} width=${natural * scale} height=${tall * scale} viewBox="${-EDGE} ${-EDGE} ${natural} ${tall}">
    <defs><marker id="tip" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="9" markerHeight="9" markerUnits="userSpaceOnUse" orient="auto"><path d="M0 0L8 4L0 8z"/></marker></defs>
    ${arrows.map(arrow => line(arrow, isDown))}
    ${boxes.map(one => svg`<foreignObject x=${one.x} y=${one.y} width=${box.width} height=${box.height}>${content(one)}</foreignObject>`)}
    ${hasFigures ? arrows.map(figures) : nothing}
  </svg></div>`;
}

/** What is not connected stands below each other. */
function stacked(boxes, arrows, measures, isDown) {
  const extent = {width: 0, height: 0};
  for (const part of parts(boxes, arrows)) {
    const {width, height} = layOut(part.boxes, part.arrows, measures, isDown);
    const top = extent.height && extent.height + 2 * measures.apart;
    part.boxes.forEach(box => {
      box.y += top;
    });
    part.arrows.forEach(arrow => {
      arrow.points = arrow.points.map(([x, y]) => [x, y + top]);
    });
    extent.width = Math.max(extent.width, width);
    extent.height = top + height;
  }
  return extent;
}

function parts(boxes, arrows) {
  const part = new Map(boxes.map(box => [box.id, box.id]));
  arrows.forEach(({from, to}) => {
    const [old, joined] = [part.get(from), part.get(to)];
    part.forEach((one, id) => one === old && part.set(id, joined));
  });
  return [...new Set(part.values())].map(one => ({boxes: boxes.filter(box => part.get(box.id) === one), arrows: arrows.filter(arrow => part.get(arrow.from) === one)}));
}

function line({points, rate: pace, lag}, isDown) {
  const curve = points.slice(1).map(([x, y], i) => {
    const [a, b] = points[i];
    const half = isDown ? (b + y) / 2 : (a + x) / 2;
    return i % 2 ? `L${x} ${y}` : isDown ? `C${a} ${half} ${x} ${half} ${x} ${y}` : `C${half} ${b} ${half} ${y} ${x} ${y}`;
  }).join('');
  return svg`<path class="arrow ${pace > 0 ? 'moving' : ''} ${isBehind(lag, pace) ? 'behind' : ''}" marker-end="url(#tip)" d="M${points[0].join(' ')}${curve}"/>`;
}

/** A reader that would need more than ten seconds for what waits. */
function isBehind(lag, pace) {
  return lag > 100 && lag > 10 * (pace ?? 0);
}

/** Stand where the arrow leaves its last gap between two layers. */
function figures({points, rate: pace, lag}) {
  const [[a, b], [x, y]] = points.slice(-2);
  const middle = [(a + x) / 2, (b + y) / 2];
  return svg`<g class="figures" text-anchor="middle">
    ${pace === undefined ? nothing : svg`<text x=${middle[0]} y=${middle[1] - 5}>${rate(pace)}</text>`}
    ${lag ? svg`<text class=${isBehind(lag, pace) ? 'behind' : ''} x=${middle[0]} y=${middle[1] + 12}>lag ${count(lag)}</text>` : nothing}</g>`;
}

/** The drawing turns with the window. */
export function onTurn(redraw) {
  narrow.addEventListener('change', redraw);
  addEventListener('resize', redraw);
}

/** What a box is called. Long names differ at their ends more often than at their beginnings. */
export function boxName(name) {
  const text = name.length <= LONGEST_NAME ? name : `${name.slice(0, 8)}…${name.slice(9 - LONGEST_NAME)}`;
  return html`<b class=${text.length > 17 ? 'long' : ''}>${text}</b>`;
}
