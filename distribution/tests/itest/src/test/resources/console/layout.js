// Lays out random graphs, including cyclic ones, and checks that no boxes overlap or leave the drawing.
// Returns the failure with its seed, or an empty string.
(async () => {
  const {layOut} = await import('/console/layout.js');
  const [width, height] = [200, 60];
  for (let seed = 1; seed <= 500; seed++) {
    let state = seed;
    const random = bound => {
      state = state * 48271 % 2147483647;
      return state % bound;
    };
    const boxes = Array.from({length: 1 + random(14)}, (_, i) => ({id: `box ${i}`}));
    const arrows = Array.from({length: random(25)}, () => ({from: boxes[random(boxes.length)].id, to: boxes[random(boxes.length)].id})).filter(arrow => arrow.from !== arrow.to);
    const extent = layOut(boxes, arrows, {width, height, layerGap: 80, boxGap: 20}, seed % 2 === 0);
    const epsilon = 1e-6;
    for (const box of boxes) {
      if (!(box.x > -epsilon && box.y > -epsilon && box.x + width < extent.width + epsilon && box.y + height < extent.height + epsilon)) {
        return `seed ${seed}: ${JSON.stringify(box)} is outside ${JSON.stringify(extent)}`;
      }
      const overlapping = boxes.find(other => other !== box && Math.abs(other.x - box.x) < width - epsilon && Math.abs(other.y - box.y) < height - epsilon);
      if (overlapping) {
        return `seed ${seed}: ${JSON.stringify(box)} overlaps ${JSON.stringify(overlapping)}`;
      }
    }
  }
  return '';
})()
