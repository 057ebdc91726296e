/** The logged-in user, on a secured node. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {redraw} from './draw.js';
import {request, get} from './platform.js';

let user = null;

get('session').then(session => {
  user = session.user;
  redraw();
}, () => {});

async function logOut() {
  await request('DELETE', 'session');
  location.reload();
}

/** Renders nothing without a browser session. */
export const userMenu = () => user === null ? nothing : html`<p class="user"><span>${user}</span> <button class="small" @click=${logOut}>Log out</button></p>`;
