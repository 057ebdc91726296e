/** Runs SQL statements, and shows the result of the last one as a table that can be exported. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {toCsv} from './csv.js';
import {showToast} from './dialog.js';
import {redraw} from './draw.js';
import {plural} from './figures.js';
import {ApiError} from './platform.js';
import {Result} from './sql-result.js';
import {save} from './transfer.js';
import {notice} from './view.js';

const SHOWN_ROWS = 500;
const CLOSED = 'The node closed the connection before the statement ended.';

/** Quotes an identifier. */
export const quote = name => `"${name.replaceAll('"', '""')}"`;

/** Yields the events of a POST /sql response as they arrive. */
async function* events(sql, settings, signal) {
  const response = await fetch('sql', {method: 'POST', headers: {'Content-Type': 'application/json'}, body: JSON.stringify({sql, settings}), signal});
  if (response.status === 401) {
    location.reload();
  }
  if (!response.ok) {
    throw new ApiError((await response.json().catch(() => null))?.message ?? `POST /sql failed with status ${response.status}`, response.status);
  }
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  let last = null;
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    const lines = (rest + chunk.value).split('\n');
    rest = lines.pop();
    for (const line of lines.filter(Boolean)) {
      last = JSON.parse(line);
      yield last;
    }
  }
  if (last && last.done === undefined && !last.error) {
    throw new ApiError(CLOSED, 0);
  }
}

/**
 * Runs one statement with a small result.
 *
 * @returns {Promise<Object<string, string|null>[]>} the rows, by column name
 * @throws {ApiError} with status 403 if the user lacks a permission
 */
export async function queryRows(sql) {
  const rows = [];
  let names = [];
  for await (const {columns, row, error} of events(sql, {}, AbortSignal.timeout(30_000))) {
    if (error) {
      throw new ApiError(error.message, error.code === '42501' ? 403 : 400);
    }
    names = columns?.map(column => column.name) ?? names;
    if (row) {
      rows.push(Object.fromEntries(names.map((name, i) => [name, row[i]])));
    }
  }
  return rows;
}

export class Query {
  /** @type {Result|null} */
  result = null;
  /** @type {{message: string, code?: string, position?: number}|null} the position counts code points from 1 */
  error = null;
  /** Notices, and the command tags of statements other than queries. */
  messages = [];
  #name;
  #session;
  #request = null;

  /**
   * @param {string} name of the exported file, without the extension
   * @param {{settings: object}} [session] keeps what SET has changed
   */
  constructor(name, session = {settings: {}}) {
    this.#name = name;
    this.#session = session;
  }

  get isRunning() {
    return this.#request !== null;
  }

  /**
   * Stops the previous statement. Resolves when this one has ended, failed or been stopped.
   *
   * @param {() => void} [onLive] called when a subscription begins, which does not end by itself
   */
  async run(sql, onLive) {
    this.stop();
    const request = this.#request = new AbortController();
    [this.result, this.messages, this.error] = [null, [], null];
    redraw();
    try {
      for await (const event of events(sql, this.#session.settings, request.signal)) {
        request.signal.throwIfAborted();
        this.#accept(event);
        if (event.live) {
          onLive?.();
        }
        if (this.result?.isTruncated) {
          request.abort();
        }
        redraw();
      }
    } catch (error) {
      if (!request.signal.aborted) {
        this.error = {message: error.message};
      }
    }
    if (this.#request === request) {
      this.#request = null;
      redraw();
    }
  }

  stop() {
    this.#request?.abort();
  }

  #accept(event) {
    if (event.columns) {
      this.result = new Result(event.columns);
    } else if (event.live) {
      this.result.isLive = true;
    } else if (event.row) {
      this.result.add(event.row);
    } else if (event.settings) {
      this.#session.settings = event.settings;
    } else if (event.error) {
      this.error = event.error;
    } else {
      if (this.result && event.done !== undefined) {
        this.result.isComplete = true;
      }
      if (!/^(SELECT|SHOW|EXPLAIN|DESCRIBE)/.test(event.done)) {
        this.messages = [...this.messages.slice(-19), event.notice ?? event.done];
      }
    }
  }

  /** @param {{draw: (columns, rows) => unknown}} [chart] is drawn above the table */
  draw(chart) {
    return html`${this.messages.length ? notice(this.messages.join(' · ')) : nothing}
      ${this.error ? html`<p class="trouble" role="alert">${this.error.message}${this.error.code ? ` (${this.error.code})` : ''}</p>` : nothing}
      ${this.result ? this.#drawResult(chart) : this.isRunning ? html`<p class="hint">Running…</p>` : nothing}`;
  }

  #drawResult(chart) {
    const {columns, rows, isLive, isTruncated, isComplete} = this.result;
    const status = [plural(rows.length, 'row'), rows.length > SHOWN_ROWS && `the table shows ${SHOWN_ROWS}`,
      isTruncated ? 'truncated: the run stopped at the limit of this page' : this.isRunning ? isLive ? 'live' : 'running' : !isComplete && 'stopped'];
    const kind = column => column.isNumber ? 'number' : nothing;
    return html`<div class="result-status"><p class="hint" role="status">${status.filter(Boolean).join(' · ')}</p>
        <button class="small" @click=${() => this.#export()}>Export CSV</button></div>${chart?.draw(columns, rows) ?? nothing}
      <div class="scroll" tabindex="0" role="region" aria-label="Result"><table class="result">
        <thead><tr>${columns.map(column => html`<th scope="col" class=${kind(column)} title=${column.type}>${column.name}</th>`)}</tr></thead>
        <tbody>${rows.slice(0, SHOWN_ROWS).map(row => html`<tr>${row.map((value, i) =>
          html`<td class=${kind(columns[i])}>${value ?? html`<span class="none">NULL</span>`}</td>`)}</tr>`)}</tbody></table></div>`;
  }

  /** CSV has no comments, so the file's name tells that rows are missing. */
  #export() {
    const {columns, rows, isLive, isTruncated, isComplete} = this.result;
    const isPart = isTruncated || !isComplete && !isLive;
    save(`${this.#name}${isPart ? '-truncated' : ''}.csv`, toCsv(columns, rows));
    showToast(`Exported ${plural(rows.length, 'row')}.${isPart ? ' The result is truncated; psql’s \\copy exports all rows.' : ''}`);
  }
}
