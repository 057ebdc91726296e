/** Formats numbers, sizes and times, and computes the rates of counters. */

const INTEGER = new Intl.NumberFormat('en');
const COMPACT = new Intl.NumberFormat('en', {notation: 'compact', maximumFractionDigits: 1});
const WINDOW_MS = 6000;

export function count(number) {
  return number === null || number === undefined ? '–' : number < 1e6 ? INTEGER.format(Math.round(number)) : COMPACT.format(number);
}

export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;

export function size(bytes) {
  if (bytes === null || bytes === undefined || bytes < 0) {
    return '–';
  }
  const step = bytes < 1000 ? 0 : Math.min(4, Math.floor(Math.log10(bytes) / 3));
  const number = bytes / 1000 ** step;
  return `${step === 0 || number >= 100 ? Math.round(number) : number.toFixed(1)} ${['B', 'kB', 'MB', 'GB', 'TB'][step]}`;
}

export function rate(perSecond) {
  return perSecond === undefined || perSecond === null ? '–' : `${perSecond < 10 && perSecond > 0 ? perSecond.toFixed(1) : count(perSecond)}/s`;
}

/** Formats local time with milliseconds, and with the date unless it is today. */
export function time(ms) {
  if (ms === undefined || ms === null || ms < 0) {
    return '–';
  }
  const date = new Date(ms);
  const pad = number => String(number).padStart(2, '0');
  const clock = `${pad(date.getHours())}:${pad(date.getMinutes())}:${pad(date.getSeconds())}.${String(date.getMilliseconds()).padStart(3, '0')}`;
  return date.toDateString() === new Date().toDateString() ? clock : `${date.getFullYear()}-${pad(date.getMonth() + 1)}-${pad(date.getDate())} ${clock}`;
}

export function duration(ms) {
  const seconds = Math.floor(ms / 1000);
  const units = [[86_400, 'd'], [3600, 'h'], [60, 'min'], [1, 's']];
  const first = units.findIndex(([length]) => seconds >= length);
  if (first < 0) {
    return '0 s';
  }
  const [length, unit] = units[first];
  const rest = units[first + 1] ? Math.floor(seconds % length / units[first + 1][0]) : 0;
  return `${Math.floor(seconds / length)} ${unit}${rest ? ` ${rest} ${units[first + 1][1]}` : ''}`;
}

/** Formats a delay. A fraction is kept below ten seconds, so that only an object that has caught up shows 0. */
export function seconds(value) {
  return value === null ? '–' : value >= 600 ? duration(value * 1000) : `${value < 10 ? Math.ceil(value * 10) / 10 : Math.round(value)} s`;
}

/** Computes the rates of counters over a sliding window of a few seconds. */
export class Rates {
  #samples = new Map();

  /** @returns {number|undefined} the rate per second; undefined until there are two samples */
  of(name, total, at = performance.now()) {
    const samples = this.#samples.get(name) ?? [];
    // A decrease means that the counter was reset.
    if (samples.length && total < samples.at(-1).total) {
      samples.length = 0;
    }
    samples.push({total, at});
    while (samples.length > 2 && at - samples[0].at > WINDOW_MS) {
      samples.shift();
    }
    this.#samples.set(name, samples);
    const [first, last] = [samples[0], samples.at(-1)];
    return samples.length < 2 || last.at === first.at ? undefined : (last.total - first.total) * 1000 / (last.at - first.at);
  }
}
