/** Lets a group go on elsewhere, after a look at what that changes. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {askFor} from './dialog.js';
import {redraw} from './draw.js';
import {some} from './figures.js';
import {ask, path} from './platform.js';

const UNITS = {minutes: 60_000, hours: 3_600_000, days: 86_400_000};
const PLACES = {earliest: 'Earliest', latest: 'Latest', ago: 'Some time ago', time: 'Timestamp', offset: 'Offset'};

/**
 * @param {{members: object[], partitions: object[]}} group
 * @param {() => Promise<void>} then is called when it is done
 */
export function reset(id, group, then) {
  // Of a topic that is deleted there is nothing to go on from.
  const topics = [...new Set(group.partitions.filter(one => one.end !== null).map(one => one.topic))];
  const asked = {topics: new Set(topics), to: 'earliest', offset: 0, time: '', ago: 1, unit: 'hours'};
  let changes = null;
  let problem = '';
  let turn = 0;
  const place = () => asked.to === 'ago' ? {to: 'time', value: Math.max(0, Date.now() - asked.ago * UNITS[asked.unit])}
    : asked.to === 'time' ? {to: 'time', value: new Date(asked.time).getTime() || 0} : asked.to === 'offset' ? {to: 'offset', value: asked.offset} : {to: asked.to};
  const send = preview => ask('POST', path('console', 'data', 'groups', id, 'offsets'), {topics: [...asked.topics], preview, ...place()});
  const look = async change => {
    Object.assign(asked, change);
    const now = ++turn;
    changes = null;
    problem = asked.topics.size ? '' : 'Choose a topic.';
    if (asked.topics.size && (asked.to !== 'time' || asked.time)) {
      let found = null;
      try {
        found = await send(true);
      } catch (refused) {
        problem = now === turn ? refused.message : problem;
      }
      // What was asked before says nothing of what is chosen now.
      changes = now === turn ? found?.changes ?? null : changes;
    }
    redraw();
  };
  const choose = (topic, isChosen) => {
    asked.topics[isChosen ? 'add' : 'delete'](topic);
    look({});
  };
  const number = (name, event) => look({[name]: Math.max(0, Math.floor(Number(event.target.value) || 0))});
  askFor({
    title: `Reset the offsets of ${id}`, act: 'Reset', isRisky: true,
    body: () => html`${group.members?.length ? html`<p class="trouble">The group has ${some(group.members.length, 'active member')}. Stop its consumers first.</p>` : nothing}
      ${topics.length > 1 ? html`<fieldset class="several"><legend>Topics</legend>${topics.map(topic => html`<label class="switch"><input type="checkbox"
        .checked=${asked.topics.has(topic)} @change=${event => choose(topic, event.target.checked)}> ${topic}</label>`)}</fieldset>` : nothing}
      <label>Reset to <select name="to" autofocus @change=${event => look({to: event.target.value})}>${Object.entries(PLACES).map(([to, name]) => html`<option value=${to}>${name}</option>`)}</select></label>
      ${asked.to === 'offset' ? html`<label>Offset <input type="number" min="0" .value=${String(asked.offset)} @change=${event => number('offset', event)}></label>` : nothing}
      ${asked.to === 'time' ? html`<label>Timestamp <input type="datetime-local" step="1" required @change=${event => look({time: event.target.value})}></label>` : nothing}
      ${asked.to === 'ago' ? html`<div class="pair"><label>How long ago <input type="number" min="1" .value=${String(asked.ago)} @change=${event => number('ago', event)}></label>
        <label>in <select @change=${event => look({unit: event.target.value})}>${Object.keys(UNITS).map(unit => html`<option ?selected=${unit === asked.unit}>${unit}</option>`)}</select></label></div>` : nothing}
      ${problem ? html`<p class="trouble" role="alert">${problem}</p>` : changes === null ? nothing : preview(changes, topics.length > 1)}`,
    action: async () => {
      if (!asked.topics.size) {
        throw new Error('Choose a topic.');
      }
      await send(false);
      await then();
      return `Offsets of ${id} reset.`;
    },
  });
  look({});
}

function preview(changes, hasTopics) {
  return html`<div class="scroll short" tabindex="0" role="region" aria-label="What changes"><table><thead><tr>${hasTopics ? html`<th>Topic</th>` : nothing}<th class="number">Partition</th>
    <th class="number">Current offset</th><th class="number">New offset</th></tr></thead><tbody>${changes.map(one => html`<tr>${hasTopics ? html`<td>${one.topic}</td>` : nothing}
    <td class="number">${one.partition}</td><td class="number">${one.from ?? '–'}</td><td class="number">${one.to}</td></tr>`)}</tbody></table></div>`;
}
