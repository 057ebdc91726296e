/** Asks before something is done, and says why it could not be. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {redraw} from './draw.js';

let open = null;
/** Its own way to close gives the focus back to where it was. */
let element = null;

/**
 * @param {{title: string, body?: () => unknown, act: string, isRisky?: boolean, action: (form: FormData, cancelled: AbortSignal) => Promise<string|void>}} asked
 *   body is drawn again with the page; action's text, if it has one, is said when it is done
 */
export function askFor(asked) {
  open = {...asked, problem: '', isBusy: false, closing: new AbortController()};
  redraw();
}

async function act(event) {
  event.preventDefault();
  const asked = open;
  asked.isBusy = true;
  asked.problem = '';
  redraw();
  try {
    const said = await asked.action(new FormData(event.target), asked.closing.signal);
    if (open === asked) {
      element.close();
    }
    say(said);
  } catch (refused) {
    asked.problem = refused.message;
  }
  asked.isBusy = false;
  redraw();
}

function closed() {
  open?.closing.abort();
  open = null;
  redraw();
}

/** Opens itself once it is in the page, which it is not yet when it is made. */
function shown(dialog) {
  element = dialog ?? element;
  queueMicrotask(() => {
    if (dialog?.isConnected && !dialog.open) {
      dialog.showModal();
    }
  });
}

export function dialog(ref) {
  return open === null ? nothing : html`<dialog ${ref(shown)} aria-labelledby="asked" @close=${closed}>
    <form method="dialog" @submit=${act}>
      <h2 id="asked">${open.title}</h2>
      ${open.body?.() ?? nothing}
      ${open.problem ? html`<p class="trouble" role="alert">${open.problem}</p>` : nothing}
      <p class="buttons"><button type="button" @click=${() => element.close()}>Cancel</button>
        <button class=${open.isRisky ? 'risky' : 'main'} ?disabled=${open.isBusy}>${open.isBusy ? 'One moment…' : open.act}</button></p>
    </form></dialog>`;
}

let said = '';
let timer;

/** Tells for some seconds what was done. */
export function say(text) {
  if (text) {
    said = text;
    clearTimeout(timer);
    timer = setTimeout(() => {
      said = '';
      redraw();
    }, 6000);
    redraw();
  }
}

export const saying = () => html`<p class="said" role="status">${said}</p>`;
