/** The SQL page: an editor, and the result of the latest statement as a table and a chart. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {ResultChart} from './sql-chart.js';
import {Query} from './sql-query.js';
import {View, breadcrumbs, empty} from './view.js';

const EXAMPLES = ['SHOW TOPICS', 'SHOW MATERIALIZED VIEWS', 'SHOW SOURCES'];

/** Kept while the user visits other pages. It is never stored, because a statement may hold a password. */
let text = '';
const session = {settings: {}};

export class Sql extends View {
  #query = new Query('result', session);
  #chart = new ResultChart();

  async #run(editor) {
    const isPart = editor.selectionEnd > editor.selectionStart;
    const [start, sql] = isPart ? [editor.selectionStart, editor.value.slice(editor.selectionStart, editor.selectionEnd)] : [0, editor.value];
    await this.#query.run(sql);
    if (this.#query.error?.position) {
      const index = start + [...sql].slice(0, this.#query.error.position - 1).join('').length;
      editor.focus();
      editor.setSelectionRange(index, index);
    }
  }

  draw() {
    const editor = () => document.getElementById('statement');
    const run = () => editor().value.trim() && this.#run(editor());
    return html`<header>${breadcrumbs(['SQL'])}<span class="hint">Ctrl+Enter runs the selection, or all statements</span>
        ${this.#query.isRunning ? html`<button @click=${() => this.#query.stop()}>Stop</button>` : nothing}<button class="main" @click=${run}>Run</button></header>
      <textarea id="statement" aria-label="SQL statements" rows="7" spellcheck="false" autocapitalize="off" .value=${text}
        placeholder="SELECT * FROM a_topic LIMIT 10;&#10;SUBSCRIBE a_view;" @input=${event => text = event.target.value} @keydown=${event => {
          if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) {
            event.preventDefault();
            run();
          }
        }}></textarea>
      ${this.#query.result || this.#query.isRunning || this.#query.error || this.#query.messages.length ? this.#query.draw(this.#chart)
        : empty('Every topic is a table. SUBSCRIBE shows a view as it changes.', EXAMPLES.map(example => html`<button @click=${() => {
          text = editor().value = example;
          run();
        }}>${example}</button> `))}`;
  }

  close() {
    super.close();
    this.#query.stop();
    this.#chart.close();
  }
}
