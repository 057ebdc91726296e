/** The dialog that resets a group's offsets, with a preview of the change. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {openDialog} from './dialog.js';
import {redraw} from './draw.js';
import {plural} from './figures.js';
import {request, path} from './platform.js';

const UNITS = {minutes: 60_000, hours: 3_600_000, days: 86_400_000};
const TARGETS = {earliest: 'Earliest', latest: 'Latest', ago: 'Relative time', time: 'Timestamp', offset: 'Offset'};

/**
 * @param {{members: object[], partitions: object[]}} group
 * @param {() => Promise<void>} onDone called after the reset
 */
export function reset(id, group, onDone) {
  // A deleted topic has no offsets to reset to.
  const topics = [...new Set(group.partitions.filter(entry => entry.end !== null).map(entry => entry.topic))];
  const form = {topics: new Set(topics), to: 'earliest', offset: 0, time: '', ago: 1, unit: 'hours'};
  let changes = null;
  let problem = '';
  let latestRequest = 0;
  const target = () => form.to === 'ago' ? {to: 'time', value: Math.max(0, Date.now() - form.ago * UNITS[form.unit])}
    : form.to === 'time' ? {to: 'time', value: new Date(form.time).getTime() || 0} : form.to === 'offset' ? {to: 'offset', value: form.offset} : {to: form.to};
  const send = preview => request('POST', path('console', 'data', 'groups', id, 'offsets'), {topics: [...form.topics], preview, ...target()});
  const refreshPreview = async change => {
    Object.assign(form, change);
    const requestId = ++latestRequest;
    changes = null;
    problem = form.topics.size ? '' : 'Choose a topic.';
    if (form.topics.size && (form.to !== 'time' || form.time)) {
      let response = null;
      try {
        response = await send(true);
      } catch (error) {
        problem = requestId === latestRequest ? error.message : problem;
      }
      // Ignore the response to an outdated request.
      changes = requestId === latestRequest ? response?.changes ?? null : changes;
    }
    redraw();
  };
  const selectTopic = (topic, isChosen) => {
    form.topics[isChosen ? 'add' : 'delete'](topic);
    refreshPreview({});
  };
  const number = (name, event) => refreshPreview({[name]: Math.max(0, Math.floor(Number(event.target.value) || 0))});
  openDialog({
    title: `Reset the offsets of ${id}`, submitLabel: 'Reset', isDestructive: true,
    body: () => html`${group.members?.length ? html`<p class="trouble">The group has ${plural(group.members.length, 'active member')}. Stop its consumers first.</p>` : nothing}
      ${topics.length > 1 ? html`<fieldset class="several"><legend>Topics</legend>${topics.map(topic => html`<label class="switch"><input type="checkbox"
        .checked=${form.topics.has(topic)} @change=${event => selectTopic(topic, event.target.checked)}> ${topic}</label>`)}</fieldset>` : nothing}
      <label>Reset to <select name="to" autofocus @change=${event => refreshPreview({to: event.target.value})}>${Object.entries(TARGETS).map(([to, name]) => html`<option value=${to}>${name}</option>`)}</select></label>
      ${form.to === 'offset' ? html`<label>Offset <input type="number" min="0" .value=${String(form.offset)} @change=${event => number('offset', event)}></label>` : nothing}
      ${form.to === 'time' ? html`<label>Timestamp <input type="datetime-local" step="1" required @change=${event => refreshPreview({time: event.target.value})}></label>` : nothing}
      ${form.to === 'ago' ? html`<div class="pair"><label>How long ago <input type="number" min="1" .value=${String(form.ago)} @change=${event => number('ago', event)}></label>
        <label>Unit <select @change=${event => refreshPreview({unit: event.target.value})}>${Object.keys(UNITS).map(unit => html`<option ?selected=${unit === form.unit}>${unit}</option>`)}</select></label></div>` : nothing}
      ${problem ? html`<p class="trouble" role="alert">${problem}</p>` : changes === null ? nothing : preview(changes, topics.length > 1)}`,
    action: async () => {
      if (!form.topics.size) {
        throw new Error('Choose a topic.');
      }
      await send(false);
      await onDone();
      return `Offsets of ${id} reset.`;
    },
  });
  refreshPreview({});
}

function preview(changes, hasTopics) {
  return html`<div class="scroll short" tabindex="0" role="region" aria-label="Preview of the new offsets"><table><thead><tr>${hasTopics ? html`<th>Topic</th>` : nothing}<th class="number">Partition</th>
    <th class="number">Current offset</th><th class="number">New offset</th></tr></thead><tbody>${changes.map(entry => html`<tr>${hasTopics ? html`<td>${entry.topic}</td>` : nothing}
    <td class="number">${entry.partition}</td><td class="number">${entry.from ?? '–'}</td><td class="number">${entry.to}</td></tr>`)}</tbody></table></div>`;
}
