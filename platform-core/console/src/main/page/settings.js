/** The settings of a topic: overrides first, then the ones that are changed most often. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {openDialog} from './dialog.js';
import {redraw} from './draw.js';
import {request, get, path} from './platform.js';
import {filterField, matches, noMatch} from './table.js';
import {example, hasUnit, parseValue, formatValue} from './units.js';
import {View, empty} from './view.js';

const COMMON = ['cleanup.policy', 'retention.ms', 'retention.bytes', 'max.message.bytes', 'min.insync.replicas', 'compression.type'];

const rank = ({name, changed, fixed}) => changed ? -1 : COMMON.includes(name) ? COMMON.indexOf(name) : COMMON.length + Number(fixed);

export class TopicSettings extends View {
  #url;
  #settings = null;

  constructor(topic) {
    super();
    this.#url = path('console', 'data', 'topics', topic, 'config');
    // A broker may report a change only some time after confirming it.
    this.watch(() => this.#load(), 5000);
  }

  async #load() {
    const {settings} = await get(this.#url);
    // Kafka's documentation is HTML.
    this.#settings = settings.map(setting => ({...setting, readable: formatValue(setting.name, setting.value), documentation: setting.documentation?.replace(/<[^>]+>/g, '')}))
      .sort((a, b) => rank(a) - rank(b));
  }

  draw() {
    if (this.#settings === null) {
      return this.statusMessage();
    }
    const shown = this.#settings.filter(setting => matches(setting.name, setting.value, setting.readable, setting.documentation));
    return html`<p>${filterField('Search settings')}</p>
      ${shown.length ? html`<div class="settings">${shown.map(setting => this.#row(setting))}</div>` : empty(noMatch('setting'))}`;
  }

  #row(setting) {
    return html`<div class="setting ${setting.changed ? 'changed' : ''}"><code>${setting.name}</code>
      <div><span>${setting.readable ?? (setting.value === '' ? '(empty)' : setting.value ?? '(not shown)')}</span>
        ${setting.readable ? html`<small>${setting.value}</small>` : nothing} ${setting.changed ? html`<small class="state">override</small>` : nothing}</div>
      ${setting.fixed ? html`<small>read-only</small>` : html`<button class="small" @click=${() => this.#change(setting)} aria-label="Change ${setting.name}">Change</button>`}
      ${setting.documentation ? html`<p class="hint">${setting.documentation}</p>` : nothing}</div>`;
  }

  #change({name, value, changed}) {
    let typed = value ?? '';
    openDialog({
      title: `Change ${name}`, submitLabel: 'Save',
      body: () => html`<label>Value <input name="value" value=${value ?? ''} autocomplete="off" autofocus @input=${event => {
          typed = event.target.value;
          redraw();
        }}></label>
        ${hasUnit(name) ? html`<p class="hint">${example(name)}</p><p><output>${preview(name, typed)}</output></p>` : nothing}
        ${changed ? html`<label class="switch"><input type="checkbox" name="default"> Reset to the default</label>` : nothing}`,
      action: async form => {
        await request('PUT', this.#url, {[name]: form.get('default') ? null : parseValue(name, form.get('value'))});
        await this.#load();
        return `${name} saved.`;
      },
    });
  }
}

/** Returns an empty string for invalid input, because the user may still be typing. */
function preview(name, typed) {
  try {
    const value = parseValue(name, typed);
    return formatValue(name, value) ? `${value} = ${formatValue(name, value)}` : value;
  } catch {
    return '';
  }
}
