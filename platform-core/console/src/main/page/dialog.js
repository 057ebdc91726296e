/** The modal dialog that confirms an action and shows its error, and the toast that reports success. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {redraw} from './draw.js';

let current = null;
/** Closing through the element's own close() restores the previous focus. */
let element = null;

/**
 * @param {{title: string, body?: () => unknown, submitLabel: string, isDestructive?: boolean, action: (form: FormData, cancelled: AbortSignal) => Promise<string|void>}} options
 *   body is rendered again with the page; a string that action returns is shown as a toast
 */
export function openDialog(options) {
  current = {...options, problem: '', isBusy: false, abortController: new AbortController()};
  redraw();
}

async function submit(event) {
  event.preventDefault();
  const state = current;
  state.isBusy = true;
  state.problem = '';
  redraw();
  try {
    const result = await state.action(new FormData(event.target), state.abortController.signal);
    if (current === state) {
      element.close();
    }
    showToast(result);
  } catch (error) {
    state.problem = error.message;
  }
  state.isBusy = false;
  redraw();
}

function onClose() {
  current?.abortController.abort();
  current = null;
  redraw();
}

/** Opens the dialog in a microtask, because it is not yet attached to the document when it is created. */
function onMount(dialog) {
  element = dialog ?? element;
  queueMicrotask(() => {
    if (dialog?.isConnected && !dialog.open) {
      dialog.showModal();
    }
  });
}

export function dialog(ref) {
  return current === null ? nothing : html`<dialog ${ref(onMount)} aria-labelledby="asked" @close=${onClose}>
    <form method="dialog" @submit=${submit}>
      <h2 id="asked">${current.title}</h2>
      ${current.body?.() ?? nothing}
      ${current.problem ? html`<p class="trouble" role="alert">${current.problem}</p>` : nothing}
      <p class="buttons"><button type="button" @click=${() => element.close()}>Cancel</button>
        <button class=${current.isDestructive ? 'risky' : 'main'} ?disabled=${current.isBusy}>${current.isBusy ? 'Please wait…' : current.submitLabel}</button></p>
    </form></dialog>`;
}

let toastText = '';
let timer;

/** Shows a status message for a few seconds. */
export function showToast(text) {
  if (text) {
    toastText = text;
    clearTimeout(timer);
    timer = setTimeout(() => {
      toastText = '';
      redraw();
    }, 6000);
    redraw();
  }
}

export const toast = () => html`<p class="said" role="status">${toastText}</p>`;
