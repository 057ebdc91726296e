/** The REST client. It also tracks whether the node is reachable. */

import {redraw} from './draw.js';

const TIMEOUT_MS = 30_000;
const DOWNLOAD_TIMEOUT_MS = 300_000;

/** An error response; the status is 0 if there was no response. */
export class ApiError extends Error {
  constructor(message, status) {
    super(message);
    this.status = status;
  }
}

/** The time at which the node became unreachable; null while it is reachable. */
export let unreachableSince = null;

function setUnreachable(isUnreachable) {
  if (isUnreachable !== (unreachableSince !== null)) {
    unreachableSince = isUnreachable ? new Date() : null;
    redraw();
  }
}

/** Builds a path relative to the console, escaping each segment. */
export function path(...parts) {
  return parts.map(encodeURIComponent).join('/');
}

/**
 * @param {string} method
 * @param {string} url relative to the page
 * @param {*} [body] a Blob is sent unchanged, anything else as JSON
 * @returns the parsed JSON, a string for other content types, or null for an empty body
 */
export async function request(method, url, body, timeoutMs = TIMEOUT_MS) {
  const {answer: response, content} = await send(method, url, body, timeoutMs);
  return parseBody(response, await content.text());
}

/** @returns {Promise<Blob>} the body exactly as it was sent */
export async function getBlob(url) {
  return (await send('GET', url, undefined, DOWNLOAD_TIMEOUT_MS)).content;
}

function parseBody(response, text) {
  return text === '' ? null : (response.headers.get('Content-Type') ?? '').includes('json') ? JSON.parse(text) : text;
}

async function send(method, url, body, timeoutMs) {
  const isFile = body instanceof Blob;
  const headers = body === undefined || isFile ? {} : {'Content-Type': 'application/json'};
  let response;
  let content;
  try {
    response = await fetch(url, {method, headers, body: body === undefined || isFile ? body : JSON.stringify(body), signal: AbortSignal.timeout(timeoutMs)});
    content = await response.blob();
  } catch (error) {
    const timedOut = error.name === 'TimeoutError';
    setUnreachable(!timedOut);
    throw new ApiError(timedOut ? `no response within ${timeoutMs / 1000} seconds` : 'the node is unreachable', 0);
  }
  setUnreachable(false);
  if (response.status === 401) {
    // The session has expired; reloading redirects to the login page.
    location.reload();
  }
  if (!response.ok) {
    throw new ApiError(parseBody(response, await content.text())?.message ?? `${method} ${url} failed with status ${response.status}`, response.status);
  }
  return {answer: response, content};
}

export const get = url => request('GET', url);

/** @returns the call's result, or null if the user lacks the permission */
export const unlessForbidden = call => call.catch(error => error.status === 403 ? null : Promise.reject(error));
