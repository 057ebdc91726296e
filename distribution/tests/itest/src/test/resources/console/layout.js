// Drawings of all kinds, rings among them: no box may lie on another one or outside. Returns what is wrong, with the seed; else nothing.
(async () => {
  const {layOut} = await import('/console/layout.js');
  const [width, height] = [200, 60];
  for (let seed = 1; seed <= 500; seed++) {
    let state = seed;
    const random = below => {
      state = state * 48271 % 2147483647;
      return state % below;
    };
    const boxes = Array.from({length: 1 + random(14)}, (_, i) => ({id: `box ${i}`}));
    const arrows = Array.from({length: random(25)}, () => ({from: boxes[random(boxes.length)].id, to: boxes[random(boxes.length)].id})).filter(arrow => arrow.from !== arrow.to);
    const extent = layOut(boxes, arrows, {width, height, between: 80, apart: 20}, seed % 2 === 0);
    const slack = 1e-6;
    for (const one of boxes) {
      if (!(one.x > -slack && one.y > -slack && one.x + width < extent.width + slack && one.y + height < extent.height + slack)) {
        return `seed ${seed}: ${JSON.stringify(one)} is outside ${JSON.stringify(extent)}`;
      }
      const below = boxes.find(other => other !== one && Math.abs(other.x - one.x) < width - slack && Math.abs(other.y - one.y) < height - slack);
      if (below) {
        return `seed ${seed}: ${JSON.stringify(one)} lies on ${JSON.stringify(below)}`;
      }
    }
  }
  return '';
})()
