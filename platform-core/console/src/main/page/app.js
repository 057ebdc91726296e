/** The console's entry point: routing, navigation and the page frame. */

import {html, nothing, render} from './lib/lit-html/lit-html.js';
import {ref} from './lib/lit-html/directives/ref.js';
import {keyed} from './lib/lit-html/directives/keyed.js';
import {Access} from './access.js';
import {segments} from './address.js';
import {Connector, Connectors} from './connectors.js';
import {dialog, toast} from './dialog.js';
import {setRenderer, redraw} from './draw.js';
import {onResize} from './drawing.js';
import {Flow} from './flow.js';
import {ConnectorForm, NewConnector} from './form.js';
import {Group, Groups} from './groups.js';
import {Job, Jobs} from './jobs.js';
import {Message} from './message.js';
import {Objects, SqlObject} from './objects.js';
import {unreachableSince} from './platform.js';
import {Copies, Copy} from './copies.js';
import {Mirrors} from './mirrors.js';
import {Plugin, Plugins} from './plugins.js';
import {Queue, Queues} from './queues.js';
import {Subject, Subjects} from './schemas.js';
import {userMenu} from './session.js';
import {Topic, Topics} from './topics.js';
import {empty} from './view.js';

/** The navigation's headings, each with its pages by the first segment of their URL. */
const SECTIONS = {
  '': {'': 'Flow', objects: 'Objects', sql: 'SQL'},
  Kafka: {topics: 'Topics', groups: 'Consumers', queues: 'Queues', schemas: 'Schemas'},
  Integration: {connectors: 'Connectors', jobs: 'Jobs', copies: 'Copies', mirrors: 'Mirrors'},
  Cluster: {nodes: 'Nodes', plugins: 'Plugins', access: 'Users & ACLs'},
};
const PAGES = Object.assign({}, ...Object.values(SECTIONS));

let view = {draw: () => nothing, close: () => {}};
let route = [];

/** @param {string[]} parts the path segments of the URL fragment */
async function viewAt([kind = '', name, part, partition, offset]) {
  switch (kind) {
    case '': return new Flow();
    case 'objects': return part === undefined ? new Objects() : new SqlObject(name, part, partition);
    case 'topics': return name === undefined ? new Topics() : offset === undefined ? new Topic(name, part) : new Message(name, partition, offset);
    case 'groups': return name === undefined ? new Groups() : new Group(name);
    case 'queues': return name === undefined ? new Queues() : new Queue(name);
    case 'schemas': return name === undefined ? new Subjects() : new Subject(name, part);
    case 'connectors': return name === undefined ? new Connectors() : new Connector(name, part);
    case 'new': return part === undefined ? new NewConnector() : new ConnectorForm({className: part});
    case 'edit': return new ConnectorForm({name: part});
    case 'jobs': return name === undefined ? new Jobs() : new Job(name, part);
    case 'copies': return name === undefined ? new Copies() : new Copy(name);
    case 'mirrors': return new Mirrors(name);
    case 'plugins': return name === undefined ? new Plugins() : new Plugin(name);
    case 'access': return new Access();
    // The chart library is loaded only for these pages.
    case 'sql': return new (await import('./sql.js')).Sql();
    case 'nodes': return new (await import('./nodes.js')).Nodes();
    default: return {draw: () => empty(`Page not found: #/${kind}`), close: () => {}};
  }
}

async function navigate() {
  const before = route;
  route = segments();
  view.close();
  const requested = route;
  const next = await viewAt(requested);
  if (requested !== route) {
    next.close();
    return;
  }
  view = next;
  draw();
  document.title = [route[route[0] === 'objects' ? 2 : 1] ?? PAGES[route[0] ?? ''] ?? 'Millrace', 'Millrace'].join(' · ');
  // Move the focus to the new content, for screen reader and keyboard users.
  if (before[0] !== route[0] || before[1] !== route[1] || route[0] === 'objects' && before[2] !== route[2] || !document.querySelector('.tabs')) {
    document.querySelector('h1')?.focus({preventScroll: true});
    scrollTo(0, 0);
    document.querySelector('.places [aria-current]')?.scrollIntoView({block: 'nearest', inline: 'center'});
  } else {
    // The previous tab's content is removed, and the focus would be lost with it.
    document.querySelector('.tabs [aria-current]')?.focus({preventScroll: true});
  }
}

function draw() {
  const main = {new: 'connectors', edit: 'connectors'}[route[0]] ?? route[0] ?? '';
  render(html`<a class="skip" href="#main" @click=${event => {
    event.preventDefault();
    document.querySelector('h1')?.focus();
  }}>Skip to content</a>
    <nav class="places" aria-label="Main"><a class="name" href="#/" aria-label="Millrace"><img src="console/icon.svg" alt="" width="26" height="26"><span>Millrace</span></a>
      ${Object.entries(SECTIONS).map(([heading, pages]) => html`${heading ? html`<small>${heading}</small>` : nothing}
        ${Object.entries(pages).map(([id, name]) => html`<a href="#/${id}" aria-current=${id === main ? 'page' : nothing}>${name}</a>`)}`)}
      ${userMenu()}<button class="small light" @click=${toggleTheme} title="Toggle dark mode" aria-label="Toggle dark mode">◐</button></nav>
    ${unreachableSince === null ? nothing : html`<p class="away" role="alert">The node has been unreachable since ${unreachableSince.toLocaleTimeString()}. If it has stopped, run <code>millrace start</code> on its machine. The page shows the last known state, and reconnects automatically.</p>`}
    <main id="main">${keyed(view, view.draw())}</main>${toast()}${dialog(ref)}`, document.body);
}

function toggleTheme() {
  const root = document.documentElement;
  const isDark = root.dataset.light ? root.dataset.light === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
  root.dataset.light = isDark ? 'light' : 'dark';
  localStorage.setItem('light', root.dataset.light);
}

addEventListener('keydown', event => {
  // The / key focuses the search field, as on many sites.
  if (event.key === '/' && !event.target.closest('input, textarea, select, dialog, [contenteditable]')) {
    const find = document.querySelector('main input[type=search]');
    if (find) {
      event.preventDefault();
      find.focus();
    }
  }
});

const theme = localStorage.getItem('light');
if (theme) {
  document.documentElement.dataset.light = theme;
}
document.querySelector('noscript')?.remove();
setRenderer(draw);
onResize(redraw);
addEventListener('hashchange', navigate);
navigate();
