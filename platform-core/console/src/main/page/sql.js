/** The SQL page: an editor, and the result of the latest statement as a table and a chart. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {redraw} from './draw.js';
import {ApiError} from './platform.js';
import {ResultChart} from './sql-chart.js';
import {Result} from './sql-result.js';
import {View, breadcrumbs, empty, notice} from './view.js';

const SHOWN_ROWS = 500;
const EXAMPLES = ['SHOW TOPICS', 'SHOW MATERIALIZED VIEWS', 'SHOW SOURCES'];

/** Kept while the user visits other pages. It is never stored, because a statement may hold a password. */
let text = '';
let settings = {};

/** Yields the events of a POST /sql response as they arrive. */
async function* events(sql, signal) {
  const response = await fetch('sql', {method: 'POST', headers: {'Content-Type': 'application/json'}, body: JSON.stringify({sql, settings}), signal});
  if (response.status === 401) {
    location.reload();
  }
  if (!response.ok) {
    throw new ApiError((await response.json().catch(() => null))?.message ?? `POST /sql failed with status ${response.status}`, response.status);
  }
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    const lines = (rest + chunk.value).split('\n');
    rest = lines.pop();
    yield* lines.filter(line => line).map(line => JSON.parse(line));
  }
}

export class Sql extends View {
  #request = null;
  #result = null;
  #messages = [];
  #error = '';
  #chart = new ResultChart();

  async #run(editor) {
    this.#request?.abort();
    const request = this.#request = new AbortController();
    const isPart = editor.selectionEnd > editor.selectionStart;
    const [start, sql] = isPart ? [editor.selectionStart, editor.value.slice(editor.selectionStart, editor.selectionEnd)] : [0, editor.value];
    [this.#result, this.#messages, this.#error] = [null, [], ''];
    redraw();
    try {
      let isOpen = false;
      for await (const event of events(sql, request.signal)) {
        isOpen = event.done === undefined && !event.error;
        this.#accept(event);
        if (event.error?.position) {
          const index = start + [...sql].slice(0, event.error.position - 1).join('').length;
          editor.focus();
          editor.setSelectionRange(index, index);
        }
        if (this.#result?.isFull) {
          request.abort();
          return;
        }
        redraw();
      }
      this.#error ||= isOpen ? 'The node closed the connection before the statement ended.' : '';
    } catch (error) {
      if (!request.signal.aborted) {
        this.#error = error.message;
      }
    } finally {
      if (this.#request === request) {
        this.#request = null;
        redraw();
      }
    }
  }

  #accept(event) {
    if (event.columns) {
      this.#result = new Result(event.columns);
    } else if (event.live) {
      this.#result.isLive = true;
    } else if (event.row) {
      this.#result.add(event.row);
    } else if (event.settings) {
      settings = event.settings;
    } else if (event.error) {
      this.#error = `${event.error.message} (${event.error.code})`;
    } else if (!/^(SELECT|SHOW|EXPLAIN)/.test(event.done)) {
      this.#messages = [...this.#messages.slice(-19), event.notice ?? event.done];
    }
  }

  draw() {
    const editor = () => document.getElementById('statement');
    const run = () => editor().value.trim() && this.#run(editor());
    return html`<header>${breadcrumbs(['SQL'])}<span class="hint">Ctrl+Enter runs the selection, or all statements</span>
        ${this.#request ? html`<button @click=${() => this.#request.abort()}>Stop</button>` : nothing}<button class="main" @click=${run}>Run</button></header>
      <textarea id="statement" aria-label="SQL statements" rows="7" spellcheck="false" autocapitalize="off" .value=${text}
        placeholder="SELECT * FROM a_topic LIMIT 10;&#10;SUBSCRIBE a_view;" @input=${event => text = event.target.value} @keydown=${event => {
          if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) {
            event.preventDefault();
            run();
          }
        }}></textarea>
      ${this.#messages.length ? notice(this.#messages.join(' · ')) : nothing}
      ${this.#error ? html`<p class="trouble" role="alert">${this.#error}</p>` : nothing}
      ${this.#result ? this.#drawResult() : this.#request ? html`<p class="hint">Running…</p>` : this.#error || this.#messages.length ? nothing
        : empty('Every topic is a table. SUBSCRIBE shows a view as it changes.', EXAMPLES.map(example => html`<button @click=${() => {
          text = editor().value = example;
          run();
        }}>${example}</button> `))}`;
  }

  #drawResult() {
    const {columns, rows, isLive, isFull} = this.#result;
    const status = [`${rows.length.toLocaleString()} ${rows.length === 1 ? 'row' : 'rows'}`, rows.length > SHOWN_ROWS && `the table shows ${SHOWN_ROWS}`,
      isFull && 'stopped at the limit of this page', this.#request ? isLive ? 'live' : 'running' : isLive && 'stopped'];
    const kind = column => column.isNumber ? 'number' : nothing;
    return html`<p class="hint" role="status">${status.filter(part => part).join(' · ')}</p>${this.#chart.draw(columns, rows)}
      <div class="scroll" tabindex="0" role="region" aria-label="Result"><table class="result">
        <thead><tr>${columns.map(column => html`<th scope="col" class=${kind(column)} title=${column.type}>${column.name}</th>`)}</tr></thead>
        <tbody>${rows.slice(0, SHOWN_ROWS).map(row => html`<tr>${row.map((value, i) =>
          html`<td class=${kind(columns[i])}>${value ?? html`<span class="hint">NULL</span>`}</td>`)}</tr>`)}</tbody></table></div>`;
  }

  close() {
    super.close();
    this.#request?.abort();
    this.#chart.close();
  }
}
