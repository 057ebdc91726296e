/** A line chart of some metrics over time. */

import {html} from './lib/lit-html/lit-html.js';
import {ref} from './lib/lit-html/directives/ref.js';
import uPlot from './lib/uplot/dist/uPlot.esm.js';

const MAX_POINTS = 300;
const HEIGHT = 150;
/** The shortest span of the time axis. */
const MIN_SECONDS = 60;
/** Axis steps for counts, which have no fractions. */
const INTEGER_STEPS = Array.from({length: 13}, (_, power) => [1, 2, 5].map(step => step * 10 ** power)).flat();

export class Chart {
  #title;
  #names;
  #format;
  #isInteger;
  #data;
  #plot = null;
  #container = null;
  #resizeObserver = new ResizeObserver(([{contentRect}]) => this.#plot?.setSize({width: Math.max(120, contentRect.width), height: HEIGHT}));
  /** Created once, because lit treats a new callback as a new ref. */
  #onMount = element => this.#mount(element);

  /** @param {(number) => string} format formats the chart's values */
  constructor(title, names, format, isInteger = true) {
    this.#isInteger = isInteger;
    this.#title = title;
    this.#names = names;
    this.#format = format;
    this.#data = [[], ...names.map(() => [])];
  }

  add(ms, values) {
    [ms / 1000, ...values].forEach((value, i) => {
      this.#data[i].push(Number.isNaN(value) ? null : value);
      this.#data[i].splice(0, this.#data[i].length - MAX_POINTS);
    });
    this.#plot?.setData(this.#data);
  }

  /** Replaces the points. A null is a gap. */
  set(timesMs, ...series) {
    this.#data = [timesMs.map(ms => ms / 1000), ...series];
    this.#plot?.setData(this.#data);
  }

  /** @param {string} [current] is shown instead of the last point's value */
  draw(current) {
    const last = current ?? this.#names.map((name, i) => {
      const value = this.#data[i + 1].at(-1);
      return html`<span class="line${i}">${this.#names.length > 1 ? `${name} ` : ''}${value === undefined || value === null ? '–' : this.#format(value)}</span>`;
    });
    return html`<figure><figcaption>${this.#title} <b>${last}</b></figcaption><div class="plot" aria-hidden="true" ${ref(this.#onMount)}></div></figure>`;
  }

  #mount(element) {
    if (!element || element === this.#container) {
      return;
    }
    this.#container = element;
    const colour = name => getComputedStyle(element).getPropertyValue(name);
    const axis = {stroke: () => colour('--faint'), grid: {stroke: () => colour('--line'), width: 1}, ticks: {show: false}, font: '11px system-ui'};
    this.#plot = new uPlot({
      width: Math.max(120, element.clientWidth), height: HEIGHT, padding: [8, 28, 0, 0], legend: {show: false}, cursor: {show: false},
      scales: {x: {range: (_, __, last) => last === null ? [null, null] : [Math.min(this.#data[0][0], this.#data[0].at(-1) - MIN_SECONDS), this.#data[0].at(-1)]},
        y: {range: (_, __, top) => [0, top > 0 ? top * 1.15 : 1]}},
      axes: [{...axis, space: 70, size: 24, incrs: [1, 5, 15, 30, 60, 120, 300, 600, 1200, 1800], values: (_, ticks) => ticks.map(tick => new Date(tick * 1000).toLocaleTimeString([], {hourCycle: 'h23'}))}, {...axis, size: 56, ...this.#isInteger && {incrs: INTEGER_STEPS}, values: (_, ticks) => ticks.map(this.#format)}],
      series: [{}, ...this.#names.map((_, i) => ({stroke: () => colour(i ? '--second' : '--accent'), fill: i ? undefined : () => `color-mix(in srgb, ${colour('--accent')} 12%, transparent)`,
        width: 2, points: {show: false}}))],
    }, this.#data, element);
    this.#resizeObserver.observe(element);
  }

  close() {
    this.#resizeObserver.disconnect();
    this.#plot?.destroy();
  }
}
