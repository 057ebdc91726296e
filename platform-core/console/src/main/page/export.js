/** Downloads the messages of a search as JSON lines, untruncated, in chunks. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {selectedConverters} from './converters.js';
import {openDialog} from './dialog.js';
import {redraw} from './draw.js';
import {count, size, plural} from './figures.js';
import {request, path} from './platform.js';
import {save} from './transfer.js';

/** The browser holds the file until it is complete. */
const MAX_BYTES = 1e9;

/** Returns the offset range of the shown messages as cursors. A partition without any gets an empty range. */
function rangeOf(records) {
  const partitions = [...Map.groupBy(records, record => record.partition)].map(([partition, all]) => [partition, all.map(record => record.offset)]);
  return {after: partitions.map(([partition, offsets]) => `${partition}:${Math.min(...offsets)}`).join(),
    until: partitions.map(([partition, offsets]) => `${partition}:${Math.max(...offsets) + 1}`).join()};
}

/**
 * @param {{from: string, value: string, partition: string, key: string, text: string}} query
 * @param {object[]} shown the messages on the page; at least one
 */
export function download(topic, query, shown) {
  const isFiltered = query.key || query.text || query.partition || ['offset', 'time'].includes(query.from);
  let progress = '';
  openDialog({
    title: `Download messages of ${topic}`, submitLabel: 'Download',
    body: () => html`<label>Messages <select name="scope" autofocus><option value="shown">The ${count(shown.length)} shown</option>
        <option value="all">${isFiltered ? 'All that match the search' : 'The whole topic'}</option></select></label>
      <p class="hint">One JSON object per line, as <code>millrace consume --json</code> prints them, with the stored keys, values and headers. Up to ${size(MAX_BYTES)}.</p>
      ${progress ? html`<p role="status">${progress}</p>` : nothing}`,
    action: async (form, cancelled) => {
      const search = {...query, from: query.from === 'newest' ? 'oldest' : query.from};
      const parts = [];
      let cursors = form.get('scope') === 'shown' ? rangeOf(shown) : {};
      let [messages, bytes] = [0, 0];
      while (cursors) {
        const parameters = new URLSearchParams(Object.entries({...search, ...cursors}).filter(([, value]) => value !== ''));
        const chunk = await request('POST', `${path('console', 'data', 'topics', topic, 'export')}?${parameters}`, selectedConverters(topic));
        if (cancelled.aborted) {
          return 'Download cancelled.';
        }
        parts.push(new Blob([chunk.lines]));
        messages += chunk.count;
        bytes += parts.at(-1).size;
        if (bytes > MAX_BYTES) {
          throw new Error(`The download exceeds ${size(MAX_BYTES)}. Narrow the search, or use millrace consume --json.`);
        }
        cursors = chunk.more ? {after: chunk.after, until: chunk.until} : null;
        progress = `${plural(messages, 'message')} so far, ${size(bytes)}`;
        redraw();
      }
      save(`${topic}.jsonl`, parts);
      return `Downloaded ${plural(messages, 'message')}.`;
    },
  });
}
