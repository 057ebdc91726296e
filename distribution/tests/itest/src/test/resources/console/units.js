// Values of settings as the page shows and takes them. Returns what is wrong; else nothing.
(async () => {
  const {parsed, readable} = await import('/console/units.js');
  const LONG_MAX = '9223372036854775807';
  const attempt = (convert, name, value) => {
    try {
      return convert(name, value);
    } catch {
      return 'rejected';
    }
  };
  return [
    [readable, 'retention.ms', '604800000', '7 days'], [readable, 'retention.ms', '129600000', '36 hours'], [readable, 'retention.ms', '-1', 'unlimited'],
    [readable, 'flush.ms', '60000', '1 minute'], [readable, 'flush.ms', '1500', '1.5 seconds'], [readable, 'flush.ms', '5', '5 ms'],
    [readable, 'flush.messages', LONG_MAX, 'unlimited'], [readable, 'segment.bytes', '1073741824', '1 GiB'], [readable, 'max.message.bytes', '1048588', 'about 1 MiB'],
    [readable, 'local.retention.ms', '-2', 'same as retention.ms'], [readable, 'compression.gzip.level', '-1', null], [readable, 'segment.jitter.ms', '0', null],
    [parsed, 'retention.ms', '7d', '604800000'], [parsed, 'retention.ms', '1.5 Hours', '5400000'], [parsed, 'retention.ms', '5 ms', '5'],
    [parsed, 'retention.ms', 'unlimited', '-1'], [parsed, 'flush.ms', 'unlimited', LONG_MAX], [parsed, 'flush.ms', LONG_MAX, LONG_MAX],
    [parsed, 'retention.bytes', '1 GiB', '1073741824'], [parsed, 'retention.bytes', '500MB', '500000000'], [parsed, 'cleanup.policy', 'compact', 'compact'],
    [parsed, 'retention.ms', '1 month', 'rejected'], [parsed, 'retention.ms', '1 GiB', 'rejected'], [parsed, 'retention.ms', '0.5 ms', 'rejected'],
    [parsed, 'retention.ms', '', 'rejected'],
  ].filter(([convert, name, value, expected]) => attempt(convert, name, value) !== expected)
    .map(([convert, name, value]) => `${convert.name}(${name}, ${value}) is ${attempt(convert, name, value)}`).join('\n');
})()
