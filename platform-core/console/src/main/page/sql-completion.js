/** Finds the keywords, objects and columns that can complete the word at the cursor. */

/** PostgreSQL's whole list has many common column names, and lacks Millrace's statements. */
export const KEYWORDS = `select from where group by order having limit offset as and or not in is null true false like ilike between case when
  then else end distinct all any exists cast join inner left right full outer cross lateral on using union intersect except with
  recursive over partition rows range filter window asc desc nulls interval create replace source table view materialized sink index
  unique primary key default watermark for topic into append only emit close if alter add refresh rename to pause resume drop cascade
  insert values conflict do nothing returning update set delete truncate flush subscribe describe explain show sources tables views
  sinks topics begin commit rollback`.split(/\s+/);

const MAX_SHOWN = 50;
const MAX_STATEMENT = 20_000;
const NAME = String.raw`(?:"(?:[^"\n]|"")+"|[\p{L}_][\p{L}\d_$]*)`;
const TYPED = new RegExp(String.raw`((?:${NAME}\.)*)("[^"\n]*|[\p{L}\d_$]*)$`, 'uy');
/** Finds each name, and looks ahead for its alias. */
const MENTION = new RegExp(String.raw`(${NAME}(?:\.${NAME})?)(?=(?:\s+(?:as\s+)?(${NAME}))?)`, 'giu');
const BEFORE_OBJECT = /\b(from|join|into|update|subscribe|describe|truncate|table|view|source|sink)\s+$/i;

const folded = name => name.replaceAll('"', '').toLowerCase();

/** Splits the end of a line into the qualifier with its dot, and the unfinished name. */
function typedAt(line) {
  const token = new RegExp(String.raw`'[^']*'|${NAME}|.`, 'uys');
  for (TYPED.lastIndex = 0; ; TYPED.lastIndex = token.lastIndex) {
    const match = TYPED.exec(line);
    if (match) {
      return match.slice(1);
    }
    token.exec(line);
  }
}

/**
 * @param {number} cursor an index into the text
 * @param {import('./sql-catalog.js').Catalog} catalog
 * @param {boolean} isRequested false while the user just types, when a list must not get in the way
 * @returns {Promise<{start: number, list: {text: string, detail: string}[]}>} each text replaces the range from start to the cursor
 */
export async function completions(text, cursor, catalog, isRequested) {
  const before = text.slice(Math.max(0, cursor - MAX_STATEMENT), cursor).split(';').at(-1);
  const statement = before + text.slice(cursor, cursor + MAX_STATEMENT).split(';')[0];
  const [qualifier, prefix] = typedAt(before.split('\n').at(-1));
  const start = cursor - prefix.length;
  if (!isRequested && !qualifier && prefix.length < 2) {
    return {start, list: []};
  }
  const objects = catalog.objects ?? [];
  const byName = new Map(objects.map(object => [folded(object.sql), object]));
  const mentions = [...statement.matchAll(MENTION)].filter(([name]) => byName.has(folded(name)))
    .map(([name, , alias]) => ({object: byName.get(folded(name)), alias: folded(alias ?? '')}));
  const owner = folded(qualifier.slice(0, -1));
  const wantsObject = BEFORE_OBJECT.test(before.slice(0, before.length - qualifier.length - prefix.length));
  const inScope = wantsObject ? [] : mentions.filter(({object, alias}) => !qualifier || alias === owner || `.${folded(object.sql)}`.endsWith(`.${owner}`));
  const columns = (await Promise.all(inScope.map(({object}) => catalog.columnsOf(object)))).flat().map(column => ({text: column.sql, detail: column.type}));
  const names = objects.filter(object => object.sql.toLowerCase().startsWith(qualifier.toLowerCase()))
    .map(object => ({text: object.sql.slice(qualifier.length), detail: object.kind}));
  const keywords = qualifier || prefix.startsWith('"') ? [] : KEYWORDS.map(word => ({text: /^[a-z]+$/.test(prefix) ? word : word.toUpperCase(), detail: ''}));
  const candidates = wantsObject ? [...names, ...prefix ? keywords : []] : [...columns, ...keywords, ...names];
  const matching = candidates.filter(entry => `.${folded(entry.text)}`.includes(`.${folded(prefix)}`));
  const list = [...Map.groupBy(matching, entry => entry.text).values()].map(([first]) => first);
  // After a finished word, Enter must start a new line.
  const isFinished = !isRequested && list.some(entry => entry.text.toLowerCase() === prefix.toLowerCase());
  return {start, list: isFinished ? [] : list.slice(0, MAX_SHOWN)};
}
