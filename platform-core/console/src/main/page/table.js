/** Tables that sort by a click on a column's title, and the fields that filter them. Both keep their state in the URL. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {repeat} from './lib/lit-html/directives/repeat.js';
import {parameter, setParameters} from './address.js';
import {redraw} from './draw.js';

/** orders-2 before orders-10. */
export const NATURAL = new Intl.Collator('en', {numeric: true});

/**
 * @typedef {object} Column
 * @property {string} title
 * @property {(row) => string|number|null|undefined} [value] the sort key; a column without one has buttons, and its title is for screen readers
 * @property {(row) => unknown} [cell] renders the cell; the default is the value
 * @property {'number'|'name'|'long'} [kind]
 * @property {string} [hint]
 */

const idOf = column => column.title.toLowerCase().replaceAll(/\W+/g, '_');

/** @returns {1|-1|0} */
function direction(column, name) {
  return parameter(name) === idOf(column) ? 1 : parameter(name) === `-${idOf(column)}` ? -1 : 0;
}

/**
 * Sorts rows by the selected column. Unknown values come last in both directions.
 *
 * @param {string} name the URL parameter that holds the sort order
 */
export function sorted(columns, rows, name = 'sort') {
  const column = columns.find(candidate => candidate.value && direction(candidate, name));
  if (!column) {
    return rows;
  }
  const sign = direction(column, name);
  return rows.toSorted((first, second) => {
    const [a, b] = [column.value(first) ?? null, column.value(second) ?? null];
    return a === null || b === null ? (a === null) - (b === null) : sign * (typeof a === 'number' ? a - b : NATURAL.compare(a, b));
  });
}

/** Cycles through ascending, descending and the page's default order. */
export function sortButton(column, name = 'sort') {
  const current = direction(column, name);
  return html`<button type="button" class="sort ${['down', '', 'up'][current + 1]}" title=${column.hint ?? nothing} @click=${() => {
    setParameters({[name]: current === 0 ? idOf(column) : current > 0 ? `-${idOf(column)}` : ''});
    redraw();
  }}>${column.title}</button>`;
}

/**
 * @param {Column[]} columns
 * @param {{name?: string, key?: (row) => string}} options name is the URL parameter, for pages with two tables; key
 *   identifies rows, so that their buttons keep the focus when other rows are added or removed
 */
export function table(columns, rows, {name = 'sort', key = (_, index) => index} = {}) {
  return html`<div class="scroll"><table><thead><tr>${columns.map(column => html`<th scope="col" class=${column.kind ?? nothing}
      aria-sort=${['descending', nothing, 'ascending'][direction(column, name) + 1]}>${column.value ? sortButton(column, name)
        : html`<span class="unseen">${column.title}</span>`}</th>`)}</tr></thead>
    <tbody>${repeat(sorted(columns, rows, name), key, row => html`<tr>${columns.map(column => html`<td
      class=${column.value ? column.kind ?? nothing : 'actions'}>${(column.cell ?? column.value)(row) ?? '–'}</td>`)}</tr>`)}</tbody></table></div>`;
}

/** Renders the search field that {@link matches} reads. */
export function filterField(label) {
  return html`<input type="search" class="find" placeholder="Search" aria-label=${label} .defaultValue=${parameter('find')} @input=${event => {
    setParameters({find: event.target.value});
    redraw();
  }}>`;
}

/** Whether any of the strings contains the search field's text, ignoring case. */
export function matches(...texts) {
  const search = parameter('find').trim().toLowerCase();
  return texts.some(text => (text ?? '').toLowerCase().includes(search));
}

export const noMatch = what => `No ${what} matches “${parameter('find')}”.`;
