/** Formats and parses setting values with units. Uses BigInt, because Kafka's longs do not fit into a number. */

const LONG_MAX = 2n ** 63n - 1n;
const TIMES = [['day', 86_400_000n], ['hour', 3_600_000n], ['minute', 60_000n], ['second', 1000n], ['ms', 1n]];
const SIZES = [['TiB', 2n ** 40n], ['GiB', 2n ** 30n], ['MiB', 2n ** 20n], ['KiB', 1024n], ['byte', 1n]];
const TYPED_TIMES = {ms: 1n, s: 1000n, sec: 1000n, second: 1000n, m: 60_000n, min: 60_000n, minute: 60_000n, h: 3_600_000n, hour: 3_600_000n,
  d: 86_400_000n, day: 86_400_000n, w: 604_800_000n, week: 604_800_000n};
const TYPED_SIZES = {b: 1n, byte: 1n, kb: 10n ** 3n, mb: 10n ** 6n, gb: 10n ** 9n, tb: 10n ** 12n, kib: 1024n, mib: 2n ** 20n, gib: 2n ** 30n, tib: 2n ** 40n};

const isTime = name => name.endsWith('.ms');
const isSize = name => name.endsWith('.bytes');
/** For these settings -1 means unlimited; all others use the largest long. */
const isRetention = name => /^(local\.)?retention\.(ms|bytes)$/.test(name);

export const hasUnit = name => isTime(name) || isSize(name);

/** @returns {string|null} such as 7 days, 1 GiB or unlimited; null if the raw value is clearer */
export function formatValue(name, value) {
  if (!/^-?\d+$/.test(value ?? '')) {
    return null;
  }
  const number = BigInt(value);
  if (number === -2n && name.startsWith('local.')) {
    return `same as ${name.slice('local.'.length)}`;
  }
  if (number === LONG_MAX || (number < 0n && isRetention(name))) {
    return 'unlimited';
  }
  if (number <= 0n || !hasUnit(name)) {
    return null;
  }
  const units = isTime(name) ? TIMES : SIZES;
  const largest = units.findIndex(([, length]) => number >= length);
  // 36 hours, rather than about 1.5 days.
  const exact = units.slice(largest, largest + 2).find(([, length]) => number % length === 0n && number / length < 1000n);
  const [unit, length] = exact ?? units[largest];
  const amount = Math.round(Number(number) / Number(length) * 10) / 10;
  const isExact = BigInt(Math.round(amount * 10)) * length === number * 10n;
  return `${isExact ? '' : 'about '}${amount} ${unit}${amount !== 1 && /^[a-z]{3,}$/.test(unit) ? 's' : ''}`;
}

/**
 * @returns {string} the value in Kafka's format
 * @throws {Error} if a time or size is invalid
 */
export function parseValue(name, typed) {
  const text = typed.trim();
  if (!hasUnit(name) || /^-?\d+$/.test(text)) {
    return text;
  }
  if (text.toLowerCase() === 'unlimited') {
    return String(isRetention(name) ? -1n : LONG_MAX);
  }
  const [, whole, fraction = '', unit = ''] = /^(\d+)(?:\.(\d+))?\s*([a-z]+)$/.exec(text.toLowerCase()) ?? [];
  const units = isTime(name) ? TYPED_TIMES : TYPED_SIZES;
  const known = [unit, unit.length > 3 ? unit.replace(/s$/, '') : unit].find(candidate => Object.hasOwn(units, candidate));
  if (!known) {
    throw new Error(`“${text}” is not a ${isTime(name) ? 'time' : 'size'}. ${example(name)}`);
  }
  const scaled = BigInt(whole + fraction) * units[known];
  const divisor = 10n ** BigInt(fraction.length);
  if (scaled % divisor !== 0n) {
    throw new Error(`“${text}” is not a whole number of ${isTime(name) ? 'milliseconds' : 'bytes'}.`);
  }
  return String(scaled / divisor);
}

export const example = name => isTime(name) ? 'Enter milliseconds, a time such as 12 hours or 7 days, or unlimited.' : 'Enter bytes, or a size such as 500 MB or 1 GiB.';
