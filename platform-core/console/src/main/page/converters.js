/** The converters for a topic's records: those of its connectors, or the user's choice, kept in local storage. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {openDialog} from './dialog.js';
import {shortClass} from './connectors.js';
import {request, get, path} from './platform.js';

const STORAGE_PREFIX = 'converters ';
const PARTS = {value: 'Values', key: 'Keys'};

/** @returns {{key?: object, value?: object}} in request format; a part is absent if it uses the connectors' converter */
export function selectedConverters(topic) {
  try {
    return JSON.parse(localStorage.getItem(STORAGE_PREFIX + topic)) ?? {};
  } catch {
    return {};
  }
}

export const shortName = name => shortClass(name.replace(/Converter$/, ''));

function parseSettings(text) {
  return Object.fromEntries(text.split('\n').filter(line => line.trim()).map(line => {
    const index = line.indexOf('=');
    if (index < 1) {
      throw new Error(`“${line.trim()}” is not a setting; use name=value.`);
    }
    return [line.slice(0, index).trim(), line.slice(index + 1).trim()];
  }));
}

/** @param {() => void} onChange called after the selection changes */
export async function chooseConverters(topic, onChange) {
  const before = selectedConverters(topic);
  const settings = Object.entries(before.value?.settings ?? before.key?.settings ?? {}).map(setting => setting.join('=')).join('\n');
  const {names = []} = await get('console/data/converters');
  openDialog({
    title: `Converters for ${topic}`, submitLabel: 'Apply',
    body: () => html`${Object.entries(PARTS).map(([part, title]) => html`<label>${title}
        <select name=${part}><option value="">Same as the topic’s connectors</option>
          <option value="-" ?selected=${before[part]?.name === ''}>None (show the stored bytes)</option>
          ${names.map(name => html`<option value=${name} title=${name} ?selected=${before[part]?.name === name}>${shortName(name)} (${name})</option>`)}</select></label>`)}
      <label>Converter settings, one per line
        <textarea name="settings" rows="3" spellcheck="false" placeholder="schema.registry.url=http://localhost:8081" .defaultValue=${settings}></textarea></label>
      <p class="hint">If empty, the converter uses the settings of a connector or of the node. Install more converters as <a href="#/plugins">plugins</a>.</p>`,
    action: async form => {
      const entered = parseSettings(form.get('settings'));
      const selection = Object.fromEntries(Object.keys(PARTS).filter(part => form.get(part)).map(part => [part,
        form.get(part) === '-' ? {name: ''} : {name: form.get(part), settings: entered}]));
      localStorage.setItem(STORAGE_PREFIX + topic, JSON.stringify(selection));
      onChange();
    },
  });
}

/** The node's default converter may not apply to this topic. */
const isTopicSpecific = converter => converter.origin !== 'the node';

/** @returns the converters to produce with: those that have read a record, or could not be tried yet */
export function usableConverters(converters, records) {
  return Object.fromEntries(Object.entries(converters ?? {}).filter(([part, converter]) => {
    const tried = records.filter(record => record[`${part}_problem`] !== undefined);
    return converter && (tried.length ? tried.some(record => record[`${part}_problem`] === '') : isTopicSpecific(converter));
  }));
}

/** Renders the converters' errors for the records shown. */
export function converterErrors(converters, records) {
  return Object.entries(PARTS).map(([part, title]) => {
    const converter = converters?.[part];
    const failed = records.filter(record => record[`${part}_problem`]);
    const reason = converter?.problem ?? failed[0]?.[`${part}_problem`];
    return reason && isTopicSpecific(converter) ? html`<p class="trouble">${title} are shown as stored${converter.problem ? '' : ` (${failed.length} of ${records.length})`} because ${shortName(converter.name)} failed: ${reason}</p>` : nothing;
  });
}

/**
 * Serializes the text with the topic's converter, or as a string if there is none.
 *
 * @returns {Promise<{data: object, headers: object[]}>} in the format of the REST proxy's produce route
 */
export async function serialize(topic, part, text, converters) {
  if (!converters?.[part]) {
    return {data: {type: 'STRING', data: text}, headers: []};
  }
  const {bytes, headers = []} = await request('POST', path('console', 'data', 'topics', topic, 'written'), {...selectedConverters(topic), part, json: text});
  return {data: {type: 'BINARY', data: bytes}, headers};
}
