// Builds the flow of random pipelines, and checks that it hides every part, loses nothing else, and has no loose arrow.
// Returns the failure with its seed, or an empty string.
(async () => {
  const [{graph}, {Pipeline, idOf}] = await Promise.all([import('/console/graph.js'), import('/console/pipeline.js')]);
  for (let seed = 1; seed <= 300; seed++) {
    let state = seed;
    const random = bound => {
      state = state * 48271 % 2147483647;
      return state % bound;
    };
    const some = (list, most) => Array.from({length: random(most + 1)}, () => list[random(list.length)]);
    const own = ['constructor', 'a b', 'c'].map(name => ({kind: 'topic', name}));
    const refs = Array.from({length: 1 + random(5)}, (_, i) => ({kind: ['source', 'view', 'sink', 'job'][random(4)], name: `o ${i}`}));
    const objects = refs.map(ref => ({...ref, part_of: null, rate: random(2), inputs: some([...refs, ...own], 2), outputs: some(own, 1),
      parts: ['topic', 'group', 'job'].map(kind => ({kind, name: `part of ${ref.name}`}))}));
    const parts = objects.flatMap(object => object.parts);
    const pipeline = new Pipeline();
    pipeline.accept({incomplete: [], objects: [...objects, ...objects.map(object => ({...object, ...object.parts[2], part_of: object, parts: []}))]});
    const topics = [...own, ...parts.filter(part => part.kind === 'topic'), {name: '_sql_catalog'}];
    const groups = ['user', ...parts.map(part => part.name)].map(id => ({id, topics: Object.fromEntries([own[0], ...some(topics, 3)].map(({name}) => [name, 2]))}));
    for (const hasParts of [false, true]) {
      const {boxes, arrows, idle} = graph(pipeline, {topics, groups, hasParts});
      const shown = [...boxes, ...idle].map(box => box.id).sort();
      const expected = [...refs, ...own, {kind: 'group', name: 'user'}, ...hasParts ? parts : []].map(idOf).sort();
      if (shown.join() !== expected.join()) {
        return `seed ${seed}: shows ${shown} instead of ${expected}`;
      }
      const wrong = arrows.find(({from, to}) => from === to || ![from, to].every(id => boxes.some(box => box.id === id)));
      const lag = arrows.reduce((sum, arrow) => sum + (arrow.lag ?? 0), 0);
      if (wrong || lag !== 2 * Object.keys(groups[0].topics).filter(name => name !== '_sql_catalog').length) {
        return `seed ${seed}: ${JSON.stringify(wrong ?? arrows)}`;
      }
    }
  }
  return '';
})()
