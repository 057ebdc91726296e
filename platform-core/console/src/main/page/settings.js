/** The settings of a topic: overrides first, then the ones that are changed most often. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {askFor} from './dialog.js';
import {redraw} from './draw.js';
import {ask, get, path} from './platform.js';
import {filterField, matches, noMatch} from './table.js';
import {example, hasUnit, parsed, readable} from './units.js';
import {View, empty} from './view.js';

const COMMON = ['cleanup.policy', 'retention.ms', 'retention.bytes', 'max.message.bytes', 'min.insync.replicas', 'compression.type'];

const rank = ({name, changed, fixed}) => changed ? -1 : COMMON.includes(name) ? COMMON.indexOf(name) : COMMON.length + Number(fixed);

export class TopicSettings extends View {
  #at;
  #settings = null;

  constructor(topic) {
    super();
    this.#at = path('console', 'data', 'topics', topic, 'config');
    // A broker may report a change only some time after it was confirmed.
    this.watch(() => this.#load(), 5000);
  }

  async #load() {
    const {settings} = await get(this.#at);
    // Kafka's documentation is HTML.
    this.#settings = settings.map(one => ({...one, readable: readable(one.name, one.value), documentation: one.documentation?.replace(/<[^>]+>/g, '')}))
      .sort((a, b) => rank(a) - rank(b));
  }

  draw() {
    if (this.#settings === null) {
      return this.trouble();
    }
    const shown = this.#settings.filter(one => matches(one.name, one.value, one.readable, one.documentation));
    return html`<p>${filterField('Search settings')}</p>
      ${shown.length ? html`<div class="settings">${shown.map(one => this.#row(one))}</div>` : empty(noMatch('setting'))}`;
  }

  #row(one) {
    return html`<div class="setting ${one.changed ? 'changed' : ''}"><code>${one.name}</code>
      <div><span>${one.readable ?? (one.value === '' ? '(empty)' : one.value ?? '(not shown)')}</span>
        ${one.readable ? html`<small>${one.value}</small>` : nothing} ${one.changed ? html`<small class="state">override</small>` : nothing}</div>
      ${one.fixed ? html`<small>read-only</small>` : html`<button class="small" @click=${() => this.#change(one)} aria-label="Change ${one.name}">Change</button>`}
      ${one.documentation ? html`<p class="hint">${one.documentation}</p>` : nothing}</div>`;
  }

  #change({name, value, changed}) {
    let typed = value ?? '';
    askFor({
      title: `Change ${name}`, act: 'Save',
      body: () => html`<label>Value <input name="value" value=${value ?? ''} autocomplete="off" autofocus @input=${event => {
          typed = event.target.value;
          redraw();
        }}></label>
        ${hasUnit(name) ? html`<p class="hint">${example(name)}</p><p><output>${preview(name, typed)}</output></p>` : nothing}
        ${changed ? html`<label class="switch"><input type="checkbox" name="default"> Reset to the default</label>` : nothing}`,
      action: async form => {
        await ask('PUT', this.#at, {[name]: form.get('default') ? null : parsed(name, form.get('value'))});
        await this.#load();
        return `${name} saved.`;
      },
    });
  }
}

/** Nothing while it cannot be read: the user may still be typing. */
function preview(name, typed) {
  try {
    const value = parsed(name, typed);
    return readable(name, value) ? `${value} = ${readable(name, value)}` : value;
  } catch {
    return '';
  }
}
