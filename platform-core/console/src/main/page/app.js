/** The console: which place of it is open, and what stands around it. */

import {html, nothing, render} from './lib/lit-html/lit-html.js';
import {ref} from './lib/lit-html/directives/ref.js';
import {keyed} from './lib/lit-html/directives/keyed.js';
import {Access} from './access.js';
import {segments} from './address.js';
import {Connector, Connectors} from './connectors.js';
import {dialog, saying} from './dialog.js';
import {drawnBy, redraw} from './draw.js';
import {onTurn} from './drawing.js';
import {Flow} from './flow.js';
import {ConnectorForm, NewConnector} from './form.js';
import {Group, Groups} from './groups.js';
import {Job, Jobs} from './jobs.js';
import {Message} from './message.js';
import {awaySince} from './platform.js';
import {Copies} from './copies.js';
import {Plugin, Plugins} from './plugins.js';
import {who} from './session.js';
import {Topic, Topics} from './topics.js';
import {empty} from './view.js';

const PLACES = {'': 'Flow', topics: 'Topics', groups: 'Consumers', connectors: 'Connectors', copies: 'Copies', jobs: 'Jobs', plugins: 'Plugins', access: 'Users & ACLs',
  nodes: 'Nodes'};

let view = {draw: () => nothing, close: () => {}};
let place = [];

/** @param {string[]} parts of the address behind # */
async function viewAt([kind = '', name, part, partition, offset]) {
  switch (kind) {
    case '': return new Flow();
    case 'topics': return name === undefined ? new Topics() : offset === undefined ? new Topic(name, part) : new Message(name, partition, offset);
    case 'groups': return name === undefined ? new Groups() : new Group(name);
    case 'connectors': return name === undefined ? new Connectors() : new Connector(name, part);
    case 'new': return part === undefined ? new NewConnector() : new ConnectorForm({className: part});
    case 'edit': return new ConnectorForm({name: part});
    case 'jobs': return name === undefined ? new Jobs() : new Job(name, part);
    case 'copies': return new Copies();
    case 'plugins': return name === undefined ? new Plugins() : new Plugin(name);
    case 'access': return new Access();
    // Charts are loaded by those who look at them.
    case 'nodes': return new (await import('./nodes.js')).Nodes();
    default: return {draw: () => empty(`There is nothing at #/${kind}.`), close: () => {}};
  }
}

async function go() {
  const before = place;
  place = segments();
  view.close();
  const here = place;
  const next = await viewAt(here);
  if (here !== place) {
    next.close();
    return;
  }
  view = next;
  draw();
  document.title = [place[1] ?? PLACES[place[0] ?? ''] ?? 'Millrace', 'Millrace'].join(' · ');
  // Whoever reads with ears, or goes on by keyboard, begins where the new content does.
  if (before[0] !== place[0] || before[1] !== place[1] || !document.querySelector('.tabs')) {
    document.querySelector('h1')?.focus({preventScroll: true});
    scrollTo(0, 0);
    document.querySelector('.places [aria-current]')?.scrollIntoView({block: 'nearest', inline: 'center'});
  } else {
    // The part of before is not there any more, and with it the focus would be gone.
    document.querySelector('.tabs [aria-current]')?.focus({preventScroll: true});
  }
}

function draw() {
  const main = {new: 'connectors', edit: 'connectors'}[place[0]] ?? place[0] ?? '';
  render(html`<a class="skip" href="#main" @click=${event => {
    event.preventDefault();
    document.querySelector('h1')?.focus();
  }}>Skip to content</a>
    <nav class="places" aria-label="Main"><a class="name" href="#/" aria-label="Millrace"><img src="console/icon.svg" alt="" width="26" height="26"><span>Millrace</span></a>
      ${Object.entries(PLACES).map(([id, name]) => html`<a href="#/${id}" aria-current=${id === main ? 'page' : nothing}>${name}</a>`)}
      ${who()}<button class="small light" @click=${turnLight} title="Light or dark" aria-label="Light or dark">◐</button></nav>
    ${awaySince === null ? nothing : html`<p class="away" role="alert">The platform has not answered since ${awaySince.toLocaleTimeString()}. What you see is from before; this page goes on when it is back.</p>`}
    <main id="main">${keyed(view, view.draw())}</main>${saying()}${dialog(ref)}`, document.body);
}

function turnLight() {
  const root = document.documentElement;
  const isDark = root.dataset.light ? root.dataset.light === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
  root.dataset.light = isDark ? 'light' : 'dark';
  localStorage.setItem('light', root.dataset.light);
}

addEventListener('keydown', event => {
  // As on other pages, / goes to the search.
  if (event.key === '/' && !event.target.closest('input, textarea, select, dialog')) {
    const find = document.querySelector('main input[type=search]');
    if (find) {
      event.preventDefault();
      find.focus();
    }
  }
});

const light = localStorage.getItem('light');
if (light) {
  document.documentElement.dataset.light = light;
}
document.querySelector('noscript')?.remove();
drawnBy(draw);
onTurn(redraw);
addEventListener('hashchange', go);
go();
