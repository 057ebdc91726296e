/**
 * Layered graph layout: arrows run from left to right, and each layer is ordered to reduce crossings. Pure.
 *
 * @typedef {{id: string, layer?: number, x?: number, y?: number}} Box
 * @typedef {{from: string, to: string, points?: number[][]}} Arrow
 */

const SWEEPS = 8;

/**
 * @param {Box[]} boxes receive the x and y of their top left corner
 * @param {Arrow[]} arrows receive their points, from the source's edge to the target's
 * @param {{width: number, height: number, layerGap: number, boxGap: number}} sizes of the boxes and the gaps
 * @param isVertical whether the layers run from top to bottom
 * @returns {{width: number, height: number}}
 */
export function layOut(boxes, arrows, {width, height, layerGap, boxGap}, isVertical = false) {
  const [along, across] = isVertical ? [height, width] : [width, height];
  const layers = assignLayers(boxes, arrows);
  const chains = arrows.map(arrow => chain(arrow, boxes, layers));
  const links = chains.flatMap(nodes => nodes.slice(1).map((node, i) => [nodes[i], node]));
  sort(layers, links);
  const extent = spread(layers, links, across, boxGap);
  for (const layer of layers) {
    for (const node of layer.filter(candidate => candidate.box)) {
      const start = node.layer * (along + layerGap);
      [node.box.x, node.box.y] = isVertical ? [node.at - across / 2, start] : [start, node.at - across / 2];
    }
  }
  arrows.forEach((arrow, i) => {
    arrow.points = chains[i].flatMap((node, k) => {
      const start = node.layer * (along + layerGap);
      const ends = [[start, node.at], [start + along, node.at]];
      const points = !node.box ? ends : k === 0 ? [ends[1]] : [ends[0]];
      return isVertical ? points.map(([a, b]) => [b, a]) : points;
    });
  });
  const length = layers.length * (along + layerGap) - layerGap;
  return isVertical ? {width: extent, height: length} : {width: length, height: extent};
}

/** Assigns each box to a layer after all its predecessors. Ignores an arrow that would close a cycle. */
function assignLayers(boxes, arrows) {
  const byId = new Map(boxes.map(box => [box.id, box]));
  const into = new Map(boxes.map(box => [box.id, arrows.filter(arrow => arrow.to === box.id && byId.has(arrow.from)).map(arrow => arrow.from)]));
  const depth = new Map();
  const visit = (id, path) => {
    if (!depth.has(id)) {
      path.add(id);
      depth.set(id, Math.max(0, ...into.get(id).filter(from => !path.has(from)).map(from => visit(from, path) + 1)));
      path.delete(id);
    }
    return depth.get(id);
  };
  boxes.forEach(box => visit(box.id, new Set()));
  // Move each source next to its nearest successor.
  boxes.filter(box => !into.get(box.id).length).forEach(box => {
    const next = arrows.filter(arrow => arrow.from === box.id && depth.has(arrow.to)).map(arrow => depth.get(arrow.to));
    depth.set(box.id, next.length ? Math.max(0, Math.min(...next) - 1) : 0);
  });
  const layers = Array.from({length: Math.max(-1, ...depth.values()) + 1}, () => []);
  boxes.forEach(box => layers[depth.get(box.id)].push({box, layer: depth.get(box.id)}));
  return layers;
}

/** Returns the nodes that an arrow passes through, adding a dummy node in each layer between its boxes. */
function chain(arrow, boxes, layers) {
  const nodeOf = id => layers.flat().find(candidate => candidate.box?.id === id);
  const [from, to] = [nodeOf(arrow.from), nodeOf(arrow.to)];
  const nodes = [from];
  for (let layer = from.layer + 1; layer < to.layer; layer++) {
    const dummy = {layer};
    layers[layer].push(dummy);
    nodes.push(dummy);
  }
  return [...nodes, to];
}

function neighbours(node, links, before) {
  return links.filter(link => link[before ? 1 : 0] === node).map(link => link[before ? 0 : 1]);
}

/** Orders each layer by the barycenter of its neighbours, sweeping alternately from the left and the right. */
function sort(layers, links) {
  for (let sweep = 0; sweep < SWEEPS; sweep++) {
    const before = sweep % 2 === 0;
    for (const layer of before ? layers : layers.toReversed()) {
      const targets = new Map(layer.map((node, i) => {
        const others = neighbours(node, links, before).map(other => layers[other.layer].indexOf(other) / layers[other.layer].length);
        return [node, others.length ? mean(others) : i / layer.length];
      }));
      layer.sort((a, b) => targets.get(a) - targets.get(b));
    }
  }
}

const mean = numbers => numbers.reduce((sum, value) => sum + value, 0) / numbers.length;

/** @returns the extent of the largest layer */
function spread(layers, links, across, boxGap) {
  const sizeOf = node => node.box ? across : boxGap;
  for (const layer of layers) {
    let at = 0;
    for (const node of layer) {
      node.at = at + sizeOf(node) / 2;
      at += sizeOf(node) + boxGap;
    }
  }
  for (let sweep = 0; sweep < 4 * SWEEPS; sweep++) {
    for (const layer of sweep % 2 === 0 ? layers : layers.toReversed()) {
      const targets = layer.map(node => {
        const others = [...neighbours(node, links, true), ...neighbours(node, links, false)];
        return others.length ? mean(others.map(other => other.at)) : node.at;
      });
      settle(layer, targets, sizeOf, boxGap);
    }
  }
  const nodes = layers.flat();
  const first = Math.min(0, ...nodes.map(node => node.at - sizeOf(node) / 2));
  const start = nodes.length ? Math.min(...nodes.map(node => node.at - sizeOf(node) / 2)) : first;
  nodes.forEach(node => {
    node.at -= start;
  });
  return Math.max(0, ...nodes.map(node => node.at + sizeOf(node) / 2));
}

/** Places the nodes as close to their targets as their order and sizes allow. */
function settle(layer, targets, sizeOf, boxGap) {
  const groups = [];
  layer.forEach((node, i) => {
    const offset = i === 0 ? 0 : (sizeOf(layer[i - 1]) + sizeOf(node)) / 2 + boxGap;
    groups.push({places: [node], offsets: [0], target: targets[i], gap: offset});
    while (groups.length > 1) {
      const [left, right] = groups.slice(-2);
      const end = left.target + left.offsets.at(-1);
      if (right.target >= end + right.gap) {
        break;
      }
      // The groups would overlap, so merge them at the weighted mean of their targets.
      const shift = left.offsets.at(-1) + right.gap;
      const target = (left.target * left.places.length + (right.target - shift) * right.places.length) / (left.places.length + right.places.length);
      groups.splice(-2, 2, {places: [...left.places, ...right.places], offsets: [...left.offsets, ...right.offsets.map(old => old + shift)], target, gap: left.gap});
    }
  });
  groups.forEach(group => group.places.forEach((node, i) => {
    node.at = group.target + group.offsets[i];
  }));
}
