/** The SQL page: an editor, the objects and the history, and the result of the latest statement as a table and a chart. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {parameter, setParameters} from './address.js';
import {redraw} from './draw.js';
import {Pipeline} from './pipeline.js';
import {Catalog} from './sql-catalog.js';
import {ResultChart} from './sql-chart.js';
import {Editor} from './sql-editor.js';
import {drawHistory, remember} from './sql-history.js';
import {Query} from './sql-query.js';
import {View, breadcrumbs, empty} from './view.js';

const CATALOG_INTERVAL_MS = 30_000;
const EXAMPLES = ['SHOW TOPICS', 'SHOW MATERIALIZED VIEWS', 'SHOW SOURCES'];

/** Kept while the user visits other pages. */
const session = {settings: {}};

export class Sql extends View {
  #query = new Query('result', session);
  #chart = new ResultChart();
  #catalog = new Catalog(Pipeline.of(this));
  #editor = new Editor(this.#catalog, () => void this.#run());
  #loadCatalog = () => this.#catalog.load();
  #panel = 'Objects';
  #hasRun = false;

  constructor() {
    super();
    this.watch(this.#loadCatalog, CATALOG_INTERVAL_MS);
    // A link may bring a statement, but never runs it.
    if (parameter('sql')) {
      this.#editor.set(parameter('sql'));
      setParameters({sql: ''});
    }
  }

  async #run() {
    const {sql, markError} = this.#editor.statements();
    if (!sql.trim()) {
      return;
    }
    this.#hasRun = true;
    remember(sql);
    const refresh = () => this.isOpen && /\b(create|drop|alter)\b/i.test(sql) && this.attempt(this.#loadCatalog, this.#loadCatalog);
    await this.#query.run(sql, refresh);
    if (this.#query.error?.position) {
      markError(this.#query.error.position);
    }
    refresh();
  }

  draw() {
    const editor = this.#editor;
    return html`<header>${breadcrumbs(['SQL'])}<span class="hint keys"><kbd>Ctrl+Enter</kbd> runs the selection or all · <kbd>Ctrl+Space</kbd> completes</span>
        ${this.#query.isRunning ? html`<button @click=${() => this.#query.stop()}>Stop</button>` : nothing}<button class="main" @click=${() => this.#run()}>Run</button></header>
      <div class="workbench"><div><label class="unseen" for="statement">SQL statements</label>${editor.element}
          ${this.#hasRun ? this.#query.draw(this.#chart) : empty('Every topic is a table. SUBSCRIBE shows a view as it changes.', EXAMPLES.map(example => html`<button @click=${() => {
            editor.set(example);
            this.#run();
          }}>${example}</button> `))}</div>
        <aside aria-label="Objects and history"><div class="panels">${['Objects', 'History'].map(name => html`<button aria-pressed=${name === this.#panel} @click=${() => {
            this.#panel = name;
            redraw();
          }}>${name}</button>`)}</div>
          <div class="panel">${this.#panel === 'History' ? drawHistory(sql => editor.set(sql))
            : html`${this.statusMessage()}${this.#catalog.draw(text => editor.insert(text))}`}</div></aside></div>`;
  }

  close() {
    super.close();
    this.#query.stop();
    this.#chart.close();
    this.#editor.close();
  }
}
