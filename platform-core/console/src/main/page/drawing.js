/** Renders a graph of boxes and arrows as SVG. The boxes are links. */

import {html, nothing, svg} from './lib/lit-html/lit-html.js';
import {count, rate} from './figures.js';
import {layOut} from './layout.js';

const MIN_SCALE = 0.75;
const MAX_SCALE = 1.15;
const MARGIN = 12;
const MAX_NAME_LENGTH = 22;
const LABEL_GAP = {horizontal: 80, vertical: 44};
const hasLabels = arrow => arrow.rate !== undefined || arrow.lag > 0;
const narrow = matchMedia('(max-width: 700px)');

/**
 * @param {{boxes: object[], arrows: object[]}} graph
 * @param {{label: string, availableWidth: number, width?: number, height?: number, content: (box) => unknown}} options
 */
export function drawing({boxes, arrows}, {label, availableWidth, width = 188, height = 68, content}) {
  const box = {width: narrow.matches ? Math.min(width, 168) : width, height};
  const innerWidth = availableWidth - (narrow.matches ? 46 : 74);
  let isVertical = narrow.matches;
  let extent = isVertical ? null : layOutComponents(boxes, arrows, {...box, layerGap: 34, boxGap: 22}, false);
  if (isVertical || extent.width * MIN_SCALE > innerWidth) {
    isVertical = true;
    extent = layOutComponents(boxes, arrows, {...box, layerGap: 30, boxGap: 14}, true);
  }
  const fullWidth = extent.width + 2 * MARGIN;
  const fullHeight = extent.height + 2 * MARGIN;
  const scale = Math.max(MIN_SCALE, Math.min(isVertical ? 1 : MAX_SCALE, innerWidth / fullWidth));
  return html`<div class="drawing"><svg role="group" aria-label=${label} width=${fullWidth * scale} height=${fullHeight * scale} viewBox="${-MARGIN} ${-MARGIN} ${fullWidth} ${fullHeight}">
    <defs><marker id="tip" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="9" markerHeight="9" markerUnits="userSpaceOnUse" orient="auto"><path d="M0 0L8 4L0 8z"/></marker></defs>
    ${arrows.map(arrow => line(arrow, isVertical))}
    ${boxes.map(node => svg`<foreignObject x=${node.x} y=${node.y} width=${box.width} height=${box.height}>${content(node)}</foreignObject>`)}
    ${arrows.filter(hasLabels).map(arrowLabels)}
  </svg></div>`;
}

/** Lays out each connected component, and stacks them vertically. */
function layOutComponents(boxes, arrows, sizes, isVertical) {
  const extent = {width: 0, height: 0};
  for (const component of components(boxes, arrows)) {
    const layerGap = component.arrows.some(hasLabels) ? LABEL_GAP[isVertical ? 'vertical' : 'horizontal'] : sizes.layerGap;
    const {width, height} = layOut(component.boxes, component.arrows, {...sizes, layerGap}, isVertical);
    const top = extent.height && extent.height + (isVertical ? 36 : sizes.boxGap);
    component.boxes.forEach(box => {
      box.y += top;
    });
    component.arrows.forEach(arrow => {
      arrow.points = arrow.points.map(([x, y]) => [x, y + top]);
    });
    extent.width = Math.max(extent.width, width);
    extent.height = top + height;
  }
  return extent;
}

function components(boxes, arrows) {
  const component = new Map(boxes.map(box => [box.id, box.id]));
  arrows.forEach(({from, to}) => {
    const [old, joined] = [component.get(from), component.get(to)];
    component.forEach((root, id) => root === old && component.set(id, joined));
  });
  return [...new Set(component.values())].map(root => ({boxes: boxes.filter(box => component.get(box.id) === root), arrows: arrows.filter(arrow => component.get(arrow.from) === root)}));
}

function line({points, rate: throughput, lag, isMoving, isPart}, isVertical) {
  const curve = points.slice(1).map(([x, y], i) => {
    const [a, b] = points[i];
    const half = isVertical ? (b + y) / 2 : (a + x) / 2;
    return i % 2 ? `L${x} ${y}` : isVertical ? `C${a} ${half} ${x} ${half} ${x} ${y}` : `C${half} ${b} ${half} ${y} ${x} ${y}`;
  }).join('');
  return svg`<path class="arrow ${isPart ? 'part' : isMoving ? 'moving' : ''} ${isLagging(lag, throughput) ? 'behind' : ''}" marker-end=${isPart ? nothing : 'url(#tip)'}
    d="M${points[0].join(' ')}${curve}"/>`;
}

/** Whether the consumer would need more than ten seconds to catch up. */
function isLagging(lag, throughput) {
  return lag > 100 && lag > 10 * (throughput ?? 0);
}

/** Renders the rate and the lag in the last gap between layers that the arrow crosses. */
function arrowLabels({points, rate: throughput, lag}) {
  const [[a, b], [x, y]] = points.slice(-2);
  const middle = [(a + x) / 2, (b + y) / 2];
  return svg`<g class="figures" text-anchor="middle">
    ${throughput === undefined ? nothing : svg`<text x=${middle[0]} y=${middle[1] - 5}>${rate(throughput)}</text>`}
    ${lag ? svg`<text class=${isLagging(lag, throughput) ? 'behind' : ''} x=${middle[0]} y=${middle[1] + 12}>lag ${count(lag)}</text>` : nothing}</g>`;
}

/** The layout direction depends on the window's width. */
export function onResize(redraw) {
  narrow.addEventListener('change', redraw);
  addEventListener('resize', redraw);
}

/** Renders a box's label. A long name keeps more of its end, where names usually differ. */
export function boxName(name) {
  const text = name.length <= MAX_NAME_LENGTH ? name : `${name.slice(0, 8)}…${name.slice(9 - MAX_NAME_LENGTH)}`;
  return html`<b class=${text.length > 17 ? 'long' : ''}>${text}</b>`;
}
