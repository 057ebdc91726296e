/** What users have created, as GET /pipeline reports it, and the connectors, jobs, topics and groups that implement it. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {link, parameter, setParameters} from './address.js';
import {redraw} from './draw.js';
import {get, unlessForbidden} from './platform.js';

const PAGES = {copy: 'copies', mirror: 'mirrors', queue: 'queues', connector: 'connectors', job: 'jobs', topic: 'topics', group: 'groups'};
const PLATFORM_TOPIC = /^(__|_sql_|_schemas(-highest-id)?$|_dek_registry_keys$|sql-.+-[\da-f]{8}-.*changelog$)/;

/** @typedef {{kind: string, name: string}} Ref */

export const idOf = ({kind, name}) => `${kind} ${name}`;

/** @returns the URL of its page; null for an external system */
export const hrefOf = ({kind, name}) => kind === 'external' ? null : PAGES[kind] ? link(PAGES[kind], name) : link('objects', kind, name);

/** Such as “sink · PostgreSQL” or “materialized view”. */
export const typeOf = (kind, subtitle) => !subtitle ? kind : subtitle.endsWith(` ${kind}`) ? subtitle : `${kind} · ${subtitle}`;

export const refLink = ref => html`${ref.kind} <a href=${hrefOf(ref)}>${ref.name}</a>`;

/** Whether the topic holds the state of Kafka or the platform. */
export const isPlatformTopic = topic => topic.internal || PLATFORM_TOPIC.test(topic.name);

const byView = new WeakMap();

export class Pipeline {
  /** The users' own objects, in flow order. */
  objects = [];
  /** Why objects may be missing or outdated. */
  incomplete = [];
  /** Whether the first request has ended. Until then, parts cannot be told from users' objects. */
  isSettled = false;
  isForbidden = false;
  #byId = new Map();
  #owners = new Map();

  /** Returns the view's pipeline, which is polled while the view is open. */
  static of(view) {
    if (!byView.has(view)) {
      const pipeline = new Pipeline();
      byView.set(view, pipeline);
      view.watch(() => pipeline.#load());
    }
    return byView.get(view);
  }

  async #load() {
    try {
      const response = this.isForbidden ? null : await unlessForbidden(get('pipeline'));
      this.isForbidden = response === null;
      this.accept(response ?? {objects: [], incomplete: []});
    } finally {
      this.isSettled = true;
    }
  }

  accept({objects, incomplete}) {
    this.incomplete = incomplete;
    this.objects = objects.filter(object => !object.part_of);
    this.#byId = new Map(objects.map(object => [idOf(object), object]));
    this.#owners = new Map(objects.flatMap(object => {
      const owner = object.part_of ? this.find(object.part_of) : object;
      // A queue is the user's own share group.
      return [...object.part_of ? [object] : [], ...object.parts].filter(part => object.kind !== 'queue' || part.kind !== 'group').map(part => [idOf(part), owner]);
    }));
  }

  /** @returns the object, also if it is a part of another */
  find(ref) {
    return this.#byId.get(idOf(ref));
  }

  /** @returns the user's object that this part implements, if any */
  ownerOf(ref) {
    return this.#owners.get(idOf(ref));
  }

  /** @returns the object's parts, and those of its connectors and jobs */
  partsOf(object) {
    return [...this.#owners].filter(([, owner]) => owner === object).map(([id]) => ({kind: id.slice(0, id.indexOf(' ')), name: id.slice(id.indexOf(' ') + 1)}));
  }

  /** Renders a link to the owner of a part, for lists. */
  ownerHint(ref) {
    const owner = this.ownerOf(ref);
    return owner ? html`<small>part of ${refLink(owner)}</small>` : nothing;
  }

  /** Renders the same for the part's own page. */
  ownerNotice(ref) {
    const owner = this.ownerOf(ref);
    return owner ? html`<p class="notice">This ${ref.kind} is part of ${refLink(owner)}.</p>` : nothing;
  }
}

export const showsInternal = () => parameter('internal') === 'true';

/** Renders the switch that {@link showsInternal} reads. */
export function internalSwitch(label) {
  return html`<label class="switch"><input type="checkbox" .checked=${showsInternal()} @change=${event => {
    setParameters({internal: event.target.checked ? 'true' : ''});
    redraw();
  }}> ${label}</label>`;
}

/** Says how many rows the switch hides, so that a search for one of them is no dead end. */
export const hiddenHint = (number, noun) => number ? html`<p class="hint">${number} internal ${number === 1 ? `${noun} is` : `${noun}s are`} hidden.</p>` : nothing;
