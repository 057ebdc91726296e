/** By which converters the records of a topic are read: those of its connectors, unless somebody chose others here. The browser keeps that. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {askFor} from './dialog.js';
import {shortClass} from './graph.js';
import {ask, get, path} from './platform.js';

const KEPT = 'converters ';
const PARTS = {value: 'Values', key: 'Keys'};

/** @returns {{key?: object, value?: object}} as the platform takes it; nothing of a part for which connectors decide */
export function chosen(topic) {
  try {
    return JSON.parse(localStorage.getItem(KEPT + topic)) ?? {};
  } catch {
    return {};
  }
}

export const shortName = name => shortClass(name.replace(/Converter$/, ''));

function settingsOf(text) {
  return Object.fromEntries(text.split('\n').filter(line => line.trim()).map(line => {
    const at = line.indexOf('=');
    if (at < 1) {
      throw new Error(`“${line.trim()}” is no setting; write name=value.`);
    }
    return [line.slice(0, at).trim(), line.slice(at + 1).trim()];
  }));
}

/** @param {() => void} then is called when another one is chosen */
export async function choose(topic, then) {
  const before = chosen(topic);
  const settings = Object.entries(before.value?.settings ?? before.key?.settings ?? {}).map(setting => setting.join('=')).join('\n');
  const {names = []} = await get('console/data/converters');
  askFor({
    title: `How to read ${topic}`, act: 'Apply',
    body: () => html`${Object.entries(PARTS).map(([part, title]) => html`<label>${title}
        <select name=${part}><option value="">as the topic’s connectors do</option>
          <option value="-" ?selected=${before[part]?.name === ''}>as they are stored</option>
          ${names.map(name => html`<option value=${name} title=${name} ?selected=${before[part]?.name === name}>${shortName(name)} (${name})</option>`)}</select></label>`)}
      <label>Settings of the converter, one a line
        <textarea name="settings" rows="3" spellcheck="false" placeholder="schema.registry.url=http://localhost:8081" .defaultValue=${settings}></textarea></label>
      <p class="hint">Without settings it has those that a connector or the node has for it. Other converters come with <a href="#/plugins">plugins</a>.</p>`,
    action: async form => {
      const given = settingsOf(form.get('settings'));
      const wish = Object.fromEntries(Object.keys(PARTS).filter(part => form.get(part)).map(part => [part,
        form.get(part) === '-' ? {name: ''} : {name: form.get(part), settings: given}]));
      localStorage.setItem(KEPT + topic, JSON.stringify(wish));
      then();
    },
  });
}

/** One that the node has for all topics need not fit this one. */
const isCertain = by => by.origin !== 'the node';

/** @returns those of the converters by which records are to be written: they have read some, or nobody can tell yet */
export function working(converters, records) {
  return Object.fromEntries(Object.entries(converters ?? {}).filter(([part, by]) => {
    const tried = records.filter(record => record[`${part}_problem`] !== undefined);
    return by && (tried.length ? tried.some(record => record[`${part}_problem`] === '') : isCertain(by));
  }));
}

/** What kept a converter from reading, as far as one can tell from the records that are shown. */
export function problems(converters, records) {
  return Object.entries(PARTS).map(([part, title]) => {
    const by = converters?.[part];
    const failed = records.filter(record => record[`${part}_problem`]);
    const why = by?.problem ?? failed[0]?.[`${part}_problem`];
    return why && isCertain(by) ? html`<p class="trouble">${title} are shown as they are stored${by.problem ? '' : `, ${failed.length} of ${records.length}`}: ${shortName(by.name)} says “${why}”</p>` : nothing;
  });
}

/** As the topic's converter writes it; the text itself if there is none. @returns {Promise<{data: object, headers: object[]}>} for the routes that take records */
export async function written(topic, part, text, converters) {
  if (!converters?.[part]) {
    return {data: {type: 'STRING', data: text}, headers: []};
  }
  const {bytes, headers = []} = await ask('POST', path('console', 'data', 'topics', topic, 'written'), {...chosen(topic), part, json: text});
  return {data: {type: 'BINARY', data: bytes}, headers};
}
