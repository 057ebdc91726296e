/** The rows of a query, or the current rows of a subscription. Values are in PostgreSQL's text format. */

const MAX_ROWS = 10_000;
const NUMBERS = ['int2', 'int4', 'int8', 'numeric', 'float4', 'float8'];

export class Result {
  /** Whether the rows are changes, whose first column is + or -. */
  isLive = false;
  /** Whether the statement has ended. */
  isComplete = false;
  /** Whether there were more rows than a result keeps. */
  isTruncated = false;
  #columns;
  #rows = [];
  /** For a subscription, each distinct row with the number of its copies. */
  #bag = new Map();
  #copies = 0;

  constructor(columns) {
    this.#columns = columns.map(column => ({...column, isNumber: NUMBERS.includes(column.type), isTime: /^(date|timestamp|timestamptz)$/.test(column.type)}));
  }

  get columns() {
    return this.#columns.slice(this.isLive ? 1 : 0);
  }

  add(row) {
    if (this.isLive ? this.#copies >= MAX_ROWS && row[0] !== '-' : this.#rows.length >= MAX_ROWS) {
      this.isTruncated = true;
      return;
    }
    if (!this.isLive) {
      this.#rows.push(row);
      return;
    }
    const [change, ...values] = row;
    const key = JSON.stringify(values);
    const weight = change === '-' ? -1 : 1;
    const copies = (this.#bag.get(key)?.copies ?? 0) + weight;
    if (copies > 0) {
      this.#bag.set(key, {values, copies});
    } else {
      this.#bag.delete(key);
    }
    this.#copies += copies < 0 ? 0 : weight;
    this.#rows = null;
  }

  /** A subscription's rows are sorted, so that a changed row stays in its place. */
  get rows() {
    if (this.#rows === null) {
      const columns = this.columns;
      const compare = (a, b, i) => columns[i].isNumber ? a - b : a === b ? 0 : (a ?? '') < (b ?? '') ? -1 : 1;
      this.#rows = [...this.#bag.values()].flatMap(({values, copies}) => Array(copies).fill(values))
        .sort((a, b) => a.reduce((order, value, i) => order || compare(value, b[i], i), 0));
    }
    return this.#rows;
  }
}
