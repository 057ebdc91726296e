/** A chart of one number column of a result: lines over time if there is a time column, and otherwise a bar for each row. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {ref} from './lib/lit-html/directives/ref.js';
import uPlot from './lib/uplot/dist/uPlot.esm.js';
import {redraw} from './draw.js';

const HEIGHT = 220;
const MAX_BARS = 20;
const COLOURS = ['#14a394', '#8b5fd6', '#d97706', '#2f7de1', '#db4d7d', '#65a30d', '#8a6d5a', '#64748b'];

/** A timestamp without a zone is shown as it is, by reading it as local time. */
const seconds = text => Date.parse(text?.length === 10 ? `${text}T00:00` : text?.replace(' ', 'T').replace(/([+-]\d\d)$/, '$1:00')) / 1000;
const finite = text => text !== null && Number.isFinite(Number(text)) ? Number(text) : null;

export class ResultChart {
  #chosen = null;
  #lines = null;
  #plot = null;
  #plotted = 0;
  #container = null;
  #resizeObserver = new ResizeObserver(([{contentRect}]) => this.#plot?.setSize({width: Math.max(120, contentRect.width), height: HEIGHT}));
  #onMount = element => {
    this.close();
    this.#container = element;
    if (element) {
      this.#resizeObserver.observe(element);
      this.#update();
    }
  };

  /** Draws nothing if the result has no numbers to compare. */
  draw(columns, rows) {
    const numbers = columns.filter(column => column.isNumber);
    if (!numbers.length || columns.length < 2 || rows.length < 2) {
      return nothing;
    }
    const value = columns.indexOf(numbers.find(column => column.name === this.#chosen) ?? numbers.at(-1));
    const time = columns.findIndex(column => column.isTime);
    const labels = columns.flatMap((column, i) => column.isNumber || column.isTime ? [] : [i]);
    const isOverTime = time >= 0 && rows.some(row => row[time] !== rows[0][time]);
    const label = row => (labels.length || isOverTime ? labels : [value ? 0 : 1]).map(i => row[i] ?? 'NULL').join(', ');
    return html`<figure class="result"><figcaption><label>Chart of <select @change=${event => {
      this.#chosen = event.target.value;
      redraw();
    }}>${numbers.map(column => html`<option .selected=${column === columns[value]}>${column.name}</option>`)}</select></label></figcaption>
      ${isOverTime ? this.#drawLines(rows, time, value, label) : drawBars(rows, value, label)}</figure>`;
  }

  /** Each label has a line. Values with the same label and time are added. */
  #drawLines(rows, time, value, label) {
    const timed = rows.filter(row => Number.isFinite(seconds(row[time])) && finite(row[value]) !== null);
    const groups = [...Map.groupBy(timed, label)];
    const times = [...new Set(timed.map(row => seconds(row[time])))].sort((a, b) => a - b);
    const series = groups.slice(0, COLOURS.length).map(([name, members]) => {
      const byTime = Map.groupBy(members, row => seconds(row[time]));
      return {name, values: times.map(at => byTime.get(at)?.reduce((sum, row) => sum + Number(row[value]), 0) ?? null)};
    });
    this.#lines = {times, series};
    this.#update();
    return html`<div class="plot" aria-hidden="true" ${ref(this.#onMount)}></div><p class="hint">${series.filter(line => line.name).map((line, i) =>
      html`<span .style=${`color: ${COLOURS[i]}`}>●</span> ${line.name} `)}${groups.length > series.length ? `and ${groups.length - series.length} more, not drawn` : ''}</p>`;
  }

  #update() {
    if (!this.#container) {
      return;
    }
    const {times, series} = this.#lines;
    const data = [times, ...series.map(line => line.values)];
    if (this.#plot && this.#plotted === series.length) {
      this.#plot.setData(data);
      return;
    }
    this.#plot?.destroy();
    this.#plotted = series.length;
    const colour = name => getComputedStyle(this.#container).getPropertyValue(name);
    const axis = {stroke: () => colour('--faint'), grid: {stroke: () => colour('--line'), width: 1}, ticks: {show: false}, font: '11px system-ui'};
    this.#plot = new uPlot({
      width: Math.max(120, this.#container.clientWidth), height: HEIGHT, legend: {show: false}, cursor: {show: false}, axes: [axis, {...axis, size: 64}],
      series: [{}, ...series.map((_, i) => ({stroke: COLOURS[i], width: 2, spanGaps: true}))],
    }, data, this.#container);
  }

  close() {
    this.#resizeObserver.disconnect();
    this.#plot?.destroy();
    this.#plot = null;
  }
}

function drawBars(rows, value, label) {
  const shown = rows.slice(0, MAX_BARS);
  const longest = Math.max(...shown.map(row => Math.abs(finite(row[value])))) || 1;
  return html`<div class="bars" aria-hidden="true">${shown.map(row => html`<span>${label(row)}</span>
    <div><i class=${row[value] < 0 ? 'negative' : nothing} .style=${`width: ${100 * Math.abs(finite(row[value])) / longest}%`}></i></div><b>${row[value]}</b>`)}</div>
    ${rows.length > shown.length ? html`<p class="hint">The chart shows the first ${MAX_BARS} rows.</p>` : nothing}`;
}
