/** The local, remote and pending bytes of tiered topics, for the topic list and the partition list. */

import {size} from './figures.js';
import {get, unlessForbidden} from './platform.js';

const SIZES = [
  ['local_bytes', 'Local', 'On the leaders’ disks'],
  ['remote_bytes', 'Remote', 'In the object store'],
  ['pending_bytes', 'Pending', 'In closed segments that are not uploaded yet'],
];

export const TIER_COLUMNS = SIZES.map(([field, title, hint]) => ({title, kind: 'number', hint, value: row => row[field] ?? null, cell: row => size(row[field])}));

/** Polls while its view is open. Has no topic if the user may not describe the cluster. */
export class Tiers {
  #byTopic = new Map();

  constructor(view) {
    let isAllowed = true;
    view.watch(async () => {
      const response = isAllowed ? await unlessForbidden(get('status/tiers')) : null;
      isAllowed = response !== null;
      this.#byTopic = Map.groupBy(response?.partitions ?? [], row => row.topic);
    }, 5000);
  }

  has(topic) {
    return this.#byTopic.has(topic);
  }

  /** @returns the sizes of one partition, or the sums over all; none if a partition's are unknown */
  sizes(topic, partition) {
    const rows = (this.#byTopic.get(topic) ?? []).filter(row => partition === undefined || row.partition === partition);
    return rows.length === 0 || rows.some(row => row.remote_bytes === null) ? {}
      : Object.fromEntries(SIZES.map(([field]) => [field, rows.reduce((sum, row) => sum + row[field], 0)]));
  }
}
