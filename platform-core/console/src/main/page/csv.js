/** Writes a result as CSV (RFC 4180) that a spreadsheet can open without running any of it. */

/** Without it, Excel reads the file in the system's code page. */
const BYTE_ORDER_MARK = '\ufeff';
const NUMBER = /^-?\d+(\.\d+)?(e[+-]?\d+)?$/i;
/** Spreadsheets may skip leading white space, and some take the full-width signs for the plain ones. */
const FORMULA = /^(?:[\t\r\n]|[\s\0]*[=+\-@＝＋－＠])/;

const quoted = text => `"${FORMULA.test(text) ? '\'' : ''}${text.replaceAll('"', '""')}"`;

/**
 * Numbers are written as the node sent them, and all else in quotes. NULL is an empty field, as in PostgreSQL's CSV.
 *
 * @param {{name: string, isNumber: boolean}[]} columns
 * @param {(string|null)[][]} rows
 * @returns {string[]} the parts of the file
 */
export function toCsv(columns, rows) {
  const field = (value, i) => value === null ? '' : columns[i].isNumber && NUMBER.test(value) ? value : quoted(value);
  const line = fields => `${fields.join(',')}\r\n`;
  return [BYTE_ORDER_MARK, line(columns.map(column => quoted(column.name))), ...rows.map(row => line(row.map(field)))];
}
