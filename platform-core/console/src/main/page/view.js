/** What the places of the console have in common: they look at the platform again and again as long as they are open. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {redraw} from './draw.js';
import {awaySince} from './platform.js';

export class View {
  #isOpen = true;
  #timers = new Set();
  #hasAnswer = false;
  /** The last error of each watch, and of the last other action. One that succeeds does not hide that another fails. */
  #errors = new Map();

  /** @param {() => Promise<void>} look is called at once, and then so many milliseconds after it has ended */
  watch(look, every = 2000) {
    const again = async () => {
      if (!document.hidden) {
        await this.attempt(look, look);
      }
      if (this.#isOpen) {
        const timer = setTimeout(() => {
          this.#timers.delete(timer);
          again();
        }, every);
        this.#timers.add(timer);
      }
    };
    again();
  }

  /** @returns whether it went well; else the view says why it did not */
  async attempt(action, source = this) {
    try {
      await action();
      this.#hasAnswer = true;
      this.#errors.delete(source);
      return true;
    } catch (refused) {
      this.#errors.set(source, refused);
      return false;
    } finally {
      if (this.#isOpen) {
        redraw();
      }
    }
  }

  /** Why the view has nothing new; empty if it has. */
  get problem() {
    return this.#error?.message ?? '';
  }

  get #error() {
    return [...this.#errors.values()].at(-1);
  }

  get isOpen() {
    return this.#isOpen;
  }

  close() {
    this.#isOpen = false;
    this.#timers.forEach(clearTimeout);
  }

  /** What stands in the place of content, or above it. While the platform is away the page says so at its top. */
  trouble() {
    if (awaySince) {
      return nothing;
    }
    if (this.#error?.status === 403) {
      return notice(html`You do not have permission for this. <small>${this.problem}</small>`);
    }
    return this.problem ? html`<p class="trouble" role="alert">${this.problem}</p>` : this.#hasAnswer ? nothing : html`<p class="hint">One moment…</p>`;
  }
}

/** @param parts pairs of name and address; the last one is where one is */
export function trail(...parts) {
  return html`<nav class="trail" aria-label="Breadcrumb">${parts.slice(0, -1).map(([name, at]) => html`<a href=${at}>${name}</a><span aria-hidden="true">/</span>`)}</nav>
    <h1 tabindex="-1">${parts.at(-1)[0]}</h1>`;
}

/** @param tabs names by the last part of their address */
export function tabs(base, chosen, names) {
  return html`<nav class="tabs" aria-label="Parts">${Object.entries(names).map(([id, name]) => html`<a href=${base + '/' + id}
    aria-current=${id === chosen ? 'page' : nothing}>${name}</a>`)}</nav>`;
}

export function state(name) {
  const kind = /^(RUNNING|ACTIVE|OK|STABLE)$/i.test(name) ? 'good' : /FAIL|DOWN|DEAD|DEGRADED/i.test(name) ? 'bad' : 'calm';
  return name ? html`<span class="state ${kind}">${String(name).toLowerCase()}</span>` : nothing;
}

/** Says that something is unavailable, which is no failure. */
export const notice = text => html`<p class="notice" role="status">${text}</p>`;

/** Says that there is nothing, and what would change it. */
export function empty(text, more = nothing) {
  return html`<div class="empty"><p>${text}</p>${more}</div>`;
}
