/** The subjects of the schema registry, and the versions of one subject with their differences. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {link} from './address.js';
import {diffLines} from './diff.js';
import {get, path} from './platform.js';
import {TYPES, inPath, register, remove} from './schema-actions.js';
import {filterField, matches, noMatch, table} from './table.js';
import {View, breadcrumbs, empty, tabs} from './view.js';

const POLL_INTERVAL_MS = 10_000;
const MAX_ROWS = 500;

const typeName = version => TYPES[version.schemaType ?? 'AVRO'];

/** Indents JSON, and keeps the spelling of numbers such as a 64-bit default. */
function schemaText(version) {
  if (version.schemaType === 'PROTOBUF') {
    return version.schema.trimEnd();
  }
  const keepDigits = (_, value, context) => typeof value === 'number' && JSON.rawJSON ? JSON.rawJSON(context.source) : value;
  return JSON.stringify(JSON.parse(version.schema, keepDigits), null, 2);
}

export class Subjects extends View {
  #latest = null;

  constructor() {
    super();
    this.watch(async () => {
      this.#latest = await get('schemas?latestOnly=true');
    }, POLL_INTERVAL_MS);
  }

  draw() {
    return html`<header>${breadcrumbs(['Schemas'])}${filterField('Search subjects')}
        <button class="main" @click=${() => register({}, subject => void (location.hash = link('schemas', subject)))}>Register schema</button></header>
      ${this.statusMessage()}${this.#latest ? this.#list() : nothing}`;
  }

  #list() {
    if (this.#latest.length === 0) {
      return empty('No schemas yet.', html`<p class="hint">Serializers register them at this node’s URL, or you can register one here.</p>`);
    }
    const shown = this.#latest.filter(version => matches(version.subject));
    return html`${shown.length === 0 ? empty(noMatch('subject')) : table([
        {title: 'Subject', kind: 'name', value: row => row.subject, cell: row => html`<a href=${link('schemas', row.subject)}>${row.subject}</a>`},
        {title: 'Type', value: typeName},
        {title: 'Latest version', kind: 'number', value: row => row.version},
        {title: 'Schema ID', kind: 'number', value: row => row.id},
      ], shown.slice(0, MAX_ROWS), {key: row => row.subject})}
      ${shown.length > MAX_ROWS ? html`<p class="hint">Showing ${MAX_ROWS} of ${shown.length} subjects. Search to narrow the list.</p>` : nothing}`;
  }
}

export class Subject extends View {
  #name;
  #selected;
  #loaded = null;

  /** @param {string} [selected] a version number; the latest by default */
  constructor(name, selected) {
    super();
    this.#name = name;
    this.#selected = selected;
    this.watch(() => this.#load(), POLL_INTERVAL_MS);
  }

  async #load() {
    const subject = inPath(this.#name);
    const fetchVersion = number => get(path('subjects', subject, 'versions', number));
    const numbers = await get(path('subjects', subject, 'versions'));
    const number = Number(this.#selected ?? numbers.at(-1));
    const earlier = numbers.findLast(other => other < number);
    const [version, previous, config] = await Promise.all([
      fetchVersion(number), earlier && fetchVersion(earlier), get(`${path('config', subject)}?defaultToGlobal=true`)]);
    const lines = diffLines(schemaText(previous ?? version), schemaText(version));
    this.#loaded = {numbers, version, previous, lines, level: config.compatibilityLevel};
  }

  async #showLatest() {
    if (this.#selected === undefined) {
      await this.attempt(() => this.#load());
    } else {
      location.hash = link('schemas', this.#name);
    }
  }

  draw() {
    const {numbers, version} = this.#loaded ?? {};
    const onDeleted = isAll => isAll || numbers.length === 1 ? void (location.hash = link('schemas')) : this.#showLatest();
    return html`<header>${breadcrumbs(['Schemas', link('schemas')], [this.#name])}
        <button ?disabled=${!version} @click=${() => register({...version, subject: this.#name, schema: schemaText(version)}, () => this.#showLatest())}>New version</button>
        <button class="risky" ?disabled=${!version} @click=${() => remove(this.#name, version.version, onDeleted)}>Delete</button></header>
      ${this.statusMessage()}${version ? this.#version() : nothing}`;
  }

  #version() {
    const {numbers, version, previous, lines, level} = this.#loaded;
    // An unqualified reference is in the context of its schema.
    const context = /^:\.[^:]*:/.exec(version.subject)?.[0] ?? '';
    const qualified = subject => subject.startsWith(':.') ? subject.replace(/^:\.:/, '') : context + subject;
    const references = (version.references ?? []).map(reference =>
      html` <a href=${link('schemas', qualified(reference.subject), reference.version)}>${reference.name}</a>`);
    const line = ({mark, text}) =>
      mark === '+' ? html`<ins>+ ${text}</ins>` : mark === '-' ? html`<del>- ${text}</del>` : html`<span>  ${text}</span>`;
    return html`${tabs(link('schemas', this.#name), String(version.version), Object.fromEntries(numbers.map(number => [number, `Version ${number}`])))}
      <p>${typeName(version)} · schema ID ${version.id} · compatibility ${level}${references.length ? html` · references${references}` : nothing}</p>
      ${previous ? html`<p class="hint">Changes since version ${previous.version} are marked.</p>` : nothing}
      <pre class="diff">${lines.map(line)}</pre>`;
  }
}
