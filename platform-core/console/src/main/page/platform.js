/** Calls to the platform, and whether it answers. */

import {redraw} from './draw.js';

const LIMIT_MS = 30_000;
const DOWNLOAD_LIMIT_MS = 300_000;

/** What the platform answered instead of doing what it was asked; status 0 if it did not answer at all. */
export class Refused extends Error {
  constructor(message, status) {
    super(message);
    this.status = status;
  }
}

/** Since when it does not answer; null while it does. */
export let awaySince = null;

function away(now) {
  if (now !== (awaySince !== null)) {
    awaySince = now ? new Date() : null;
    redraw();
  }
}

/** A path below the console's own, with each part of it escaped. */
export function path(...parts) {
  return parts.map(encodeURIComponent).join('/');
}

/**
 * @param {string} method
 * @param {string} at path, relative to the page
 * @param {*} [body] a file as it is, anything else as JSON
 * @returns what was answered: JSON as a value, other types as a text, null for nothing
 */
export async function ask(method, at, body, limit = LIMIT_MS) {
  const {answer, content} = await request(method, at, body, limit);
  return valueOf(answer, await content.text());
}

/** @returns {Promise<Blob>} the body exactly as it was sent */
export async function bytesAt(at) {
  return (await request('GET', at, undefined, DOWNLOAD_LIMIT_MS)).content;
}

function valueOf(answer, text) {
  return text === '' ? null : (answer.headers.get('Content-Type') ?? '').includes('json') ? JSON.parse(text) : text;
}

async function request(method, at, body, limit) {
  const isFile = body instanceof Blob;
  const headers = body === undefined || isFile ? {} : {'Content-Type': 'application/json'};
  let answer;
  let content;
  try {
    answer = await fetch(at, {method, headers, body: body === undefined || isFile ? body : JSON.stringify(body), signal: AbortSignal.timeout(limit)});
    content = await answer.blob();
  } catch (broken) {
    const late = broken.name === 'TimeoutError';
    away(!late);
    throw new Refused(late ? `no answer within ${limit / 1000} seconds` : 'the platform does not answer', 0);
  }
  away(false);
  if (answer.status === 401) {
    // Whoever's session has ended is led to where one logs in.
    location.reload();
  }
  if (!answer.ok) {
    throw new Refused(valueOf(answer, await content.text())?.message ?? `${method} ${at} was answered with ${answer.status}`, answer.status);
  }
  return {answer, content};
}

export const get = at => ask('GET', at);

/** @returns what the call gives, or null if the user lacks the right to it */
export const unlessForbidden = call => call.catch(refused => refused.status === 403 ? null : Promise.reject(refused));
