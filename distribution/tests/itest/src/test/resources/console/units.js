// Checks how the console formats and parses setting values. Returns the failures, or an empty string.
(async () => {
  const {parseValue, formatValue} = await import('/console/units.js');
  const LONG_MAX = '9223372036854775807';
  const attempt = (convert, name, value) => {
    try {
      return convert(name, value);
    } catch {
      return 'rejected';
    }
  };
  return [
    [formatValue, 'retention.ms', '604800000', '7 days'], [formatValue, 'retention.ms', '129600000', '36 hours'], [formatValue, 'retention.ms', '-1', 'unlimited'],
    [formatValue, 'flush.ms', '60000', '1 minute'], [formatValue, 'flush.ms', '1500', '1.5 seconds'], [formatValue, 'flush.ms', '5', '5 ms'],
    [formatValue, 'flush.messages', LONG_MAX, 'unlimited'], [formatValue, 'segment.bytes', '1073741824', '1 GiB'], [formatValue, 'max.message.bytes', '1048588', 'about 1 MiB'],
    [formatValue, 'local.retention.ms', '-2', 'same as retention.ms'], [formatValue, 'compression.gzip.level', '-1', null], [formatValue, 'segment.jitter.ms', '0', null],
    [parseValue, 'retention.ms', '7d', '604800000'], [parseValue, 'retention.ms', '1.5 Hours', '5400000'], [parseValue, 'retention.ms', '5 ms', '5'],
    [parseValue, 'retention.ms', 'unlimited', '-1'], [parseValue, 'flush.ms', 'unlimited', LONG_MAX], [parseValue, 'flush.ms', LONG_MAX, LONG_MAX],
    [parseValue, 'retention.bytes', '1 GiB', '1073741824'], [parseValue, 'retention.bytes', '500MB', '500000000'], [parseValue, 'cleanup.policy', 'compact', 'compact'],
    [parseValue, 'retention.ms', '1 month', 'rejected'], [parseValue, 'retention.ms', '1 GiB', 'rejected'], [parseValue, 'retention.ms', '0.5 ms', 'rejected'],
    [parseValue, 'retention.ms', '', 'rejected'],
  ].filter(([convert, name, value, expected]) => attempt(convert, name, value) !== expected)
    .map(([convert, name, value]) => `${convert.name}(${name}, ${value}) is ${attempt(convert, name, value)}`).join('\n');
})()
