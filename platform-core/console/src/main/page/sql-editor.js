/** The text editor of the SQL page, on CodeMirror. */

import './lib/codemirror/lib/codemirror.js';
import './lib/codemirror/mode/sql/sql.js';
import './lib/codemirror/addon/display/placeholder.js';
import './lib/codemirror/addon/edit/matchbrackets.js';
import './lib/codemirror/addon/hint/show-hint.js';
import {KEYWORDS, completions} from './sql-completion.js';

const {CodeMirror} = globalThis;
const MODE = {...CodeMirror.resolveMode('text/x-pgsql'), keywords: Object.fromEntries(KEYWORDS.map(word => [word, true])), client: {}};

// The editor measures its text, so it needs its styles first.
await Promise.all(['lib/codemirror/lib/codemirror.css', 'lib/codemirror/addon/hint/show-hint.css', 'sql.css'].map(file => new Promise(done =>
  document.head.append(Object.assign(document.createElement('link'), {rel: 'stylesheet', href: import.meta.resolve(`./${file}`), onload: done, onerror: done})))));

/** The text and its undo history outlast a visit to other pages. They are never stored, because they may hold a password. */
let kept = new CodeMirror.Doc('');

export class Editor {
  element = Object.assign(document.createElement('div'), {className: 'editor'});
  #editor;
  #catalog;
  #errorMark = null;
  #resizeObserver = new ResizeObserver(() => this.#editor.refresh());

  /** @param {() => void} run called for Ctrl+Enter */
  constructor(catalog, run) {
    this.#catalog = catalog;
    this.#editor = CodeMirror(this.element, {
      value: kept, mode: MODE, theme: 'millrace', lineNumbers: true, lineWrapping: true, matchBrackets: true, screenReaderLabel: 'SQL statements',
      placeholder: 'SELECT * FROM a_topic LIMIT 10;\nSUBSCRIBE a_view;',
      // Tab moves the focus, as everywhere else.
      extraKeys: {'Tab': false, 'Shift-Tab': false, 'Ctrl-Enter': run, 'Cmd-Enter': run, 'Ctrl-Space': () => this.#complete(true)},
    });
    this.#editor.getInputField().id = 'statement';
    this.#editor.on('change', () => this.#errorMark?.clear());
    this.#editor.on('inputRead', (editor, {origin, text}) => {
      if (origin === '+input' && /^[\p{L}\d_."]$/u.test(text.join('\n')) && !editor.state.completionActive) {
        this.#complete(false);
      }
    });
    this.#resizeObserver.observe(this.element);
  }

  #complete(isRequested) {
    this.#editor.showHint({completeSingle: false, hint: async editor => {
      const cursor = editor.getCursor();
      if (/comment|string(?!-)/.test(editor.getTokenTypeAt(cursor) ?? '')) {
        return null;
      }
      const version = editor.changeGeneration();
      const {start, list} = await completions(editor.getValue(), editor.indexFromPos(cursor), this.#catalog, isRequested);
      const render = (item, _, {text, detail}) => item.append(text, Object.assign(document.createElement('small'), {textContent: detail}));
      return editor.isClean(version) && editor.hasFocus() ? {from: editor.posFromIndex(start), to: cursor, list: list.map(entry => ({...entry, render}))} : null;
    }});
  }

  /**
   * Returns the selection, or else all text.
   *
   * @returns {{sql: string, markError: (position: number) => void}} the position counts the code points of sql from 1
   */
  statements() {
    const editor = this.#editor;
    editor.closeHint();
    this.#errorMark?.clear();
    const all = editor.getValue();
    const [start, end] = editor.somethingSelected() ? ['from', 'to'].map(side => editor.indexFromPos(editor.getCursor(side))) : [0, all.length];
    const sql = all.slice(start, end);
    return {sql, markError: position => {
      if (editor.getValue() === all) {
        // An error at the end of the input marks the last token.
        this.#mark(start + Math.min([...sql].slice(0, position - 1).join('').length, sql.trimEnd().length - 1));
      }
    }};
  }

  #mark(index) {
    const editor = this.#editor;
    const {line, ch} = editor.posFromIndex(index);
    const {start, end} = editor.getTokenAt({line, ch: ch + 1}, true);
    this.#errorMark = editor.markText({line, ch: start}, {line, ch: end}, {className: 'error-position'});
    editor.setCursor({line, ch: start});
    editor.focus();
  }

  /** Replaces all text. Undo restores it. */
  set(text) {
    this.#editor.execCommand('selectAll');
    this.insert(text);
  }

  insert(text) {
    this.#editor.replaceSelection(text);
    this.#editor.focus();
  }

  close() {
    this.#resizeObserver.disconnect();
    this.#editor.closeHint();
    this.#errorMark?.clear();
    kept = this.#editor.getDoc().copy(true);
  }
}
