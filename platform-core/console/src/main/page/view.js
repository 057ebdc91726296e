/** The base class and shared components of the console's pages. A view polls the node while it is open. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {redraw} from './draw.js';
import {unreachableSince} from './platform.js';

export class View {
  #isOpen = true;
  #timers = new Set();
  #cleanups = [];
  #hasLoaded = false;
  /** The last error of each poll and of the last action, so that one success does not hide another's failure. */
  #errors = new Map();

  /** @param {() => Promise<void>} load called immediately, and then intervalMs after each call completes */
  watch(load, intervalMs = 2000) {
    const poll = async () => {
      if (!document.hidden) {
        await this.attempt(load, load);
      }
      if (this.#isOpen) {
        const timer = setTimeout(() => {
          this.#timers.delete(timer);
          poll();
        }, intervalMs);
        this.#timers.add(timer);
      }
    };
    poll();
  }

  /** @returns whether the action succeeded; otherwise the view shows its error */
  async attempt(action, source = this) {
    try {
      await action();
      this.#hasLoaded = true;
      this.#errors.delete(source);
      return true;
    } catch (error) {
      this.#errors.set(source, error);
      return false;
    } finally {
      if (this.#isOpen) {
        redraw();
      }
    }
  }

  /** The latest error message; empty if there is none. */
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
    this.#cleanups.forEach(cleanup => cleanup());
  }

  onClose(cleanup) {
    this.#cleanups.push(cleanup);
  }

  /** Renders the error or loading message. Renders nothing while the node is unreachable, which the banner reports. */
  statusMessage() {
    if (unreachableSince) {
      return nothing;
    }
    if (this.#error?.status === 403) {
      return notice(html`You do not have permission for this. <small>${this.problem}</small>`);
    }
    return this.problem ? html`<p class="trouble" role="alert">${this.problem}</p>` : this.#hasLoaded ? nothing : html`<p class="hint">Loading…</p>`;
  }
}

/** @param parts pairs of name and URL; the last is the current page */
export function breadcrumbs(...parts) {
  return html`<nav class="trail" aria-label="Breadcrumb">${parts.slice(0, -1).map(([name, url]) => html`<a href=${url}>${name}</a><span aria-hidden="true">/</span>`)}</nav>
    <h1 tabindex="-1">${parts.at(-1)[0]}</h1>`;
}

/** @param names the tab titles, by the last segment of their URL */
export function tabs(base, selected, names) {
  return html`<nav class="tabs" aria-label="Tabs">${Object.entries(names).map(([id, name]) => html`<a href=${base + '/' + id}
    aria-current=${id === selected ? 'page' : nothing}>${name}</a>`)}</nav>`;
}

export function state(name) {
  const kind = /^(RUNNING|ACTIVE|OK|STABLE)$/i.test(name) ? 'good' : /FAIL|DOWN|DEAD|DEGRADED/i.test(name) ? 'bad' : 'calm';
  return name ? html`<span class="state ${kind}">${String(name).toLowerCase()}</span>` : nothing;
}

/** Renders a notice that something is unavailable. It is not an error. */
export const notice = text => html`<p class="notice" role="status">${text}</p>`;

/** Renders an empty state, optionally with a next step. */
export function empty(text, more = nothing) {
  return html`<div class="empty"><p>${text}</p>${more}</div>`;
}
