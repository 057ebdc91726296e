/** Detects the format of record keys, values and headers, and renders them. Content is never treated as HTML. */

import {html} from './lib/lit-html/lit-html.js';

const TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*|true|false|null|[[\]{},:]/g;
const UNPRINTABLE = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f]/;
const MAX_HEX_BYTES = 4096;
/** Longer JSON is indented but not coloured: an element for each token would stall the page. */
const MAX_COLOURED_LENGTH = 100_000;
const MAX_INDENTS = 40;
/** A run of Unicode escapes, or any other escape, so that an escaped backslash cannot start a Unicode escape. */
const ESCAPES = /(?:\\u[0-9a-fA-F]{4})+|\\./g;
const VISIBLE = /^[\p{L}\p{M}\p{N}\p{P}\p{S}]+$/u;

/**
 * @typedef {object} Content
 * @property {'none'|'json'|'text'|'bytes'} kind
 * @property {string} text the single-line form
 * @property {string} [source] the text as it is stored
 * @property {Uint8Array} [bytes]
 * @property {boolean} isCut whether the server sent only a prefix
 */

/**
 * @param {string|null} base64
 * @param {number} length the full length in bytes
 * @returns {Content}
 */
export function read(base64, length) {
  if (base64 === null) {
    return {kind: 'none', text: 'null', isTruncated: false};
  }
  const bytes = Uint8Array.from(atob(base64), letter => letter.charCodeAt(0));
  const isTruncated = bytes.length < length;
  let text;
  try {
    text = new TextDecoder('utf-8', {fatal: true, ignoreBOM: true}).decode(bytes, {stream: isTruncated});
  } catch {
    text = null;
  }
  if (text === null || UNPRINTABLE.test(text)) {
    return {kind: 'bytes', text: describeBytes(bytes), bytes, isTruncated};
  }
  const kind = !isTruncated && isJson(text) ? 'json' : 'text';
  return {kind, text: kind === 'json' ? unescaped(text) : text, source: text, bytes, isTruncated};
}

/** Shows Z\u00fcrich as Zürich. Escapes stay where the character would be invisible or would end the string. */
function unescaped(json) {
  return json.replace(ESCAPES, escape => {
    const text = escape[1] === 'u' ? JSON.parse(`"${escape}"`) : '';
    return VISIBLE.test(text) && !/["\\]/.test(text) ? text : escape;
  });
}

function isJson(text) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function describeBytes(bytes) {
  const view = new DataView(bytes.buffer);
  if (bytes.length === 8) {
    return `${hex(bytes)}  (${view.getBigInt64(0)})`;
  }
  if (bytes.length === 4) {
    return `${hex(bytes)}  (${view.getInt32(0)})`;
  }
  // The schema registry wire format: a zero byte, then the schema id.
  return bytes.length > 5 && bytes[0] === 0 ? `schema ${view.getUint32(1)}: ${hex(bytes.subarray(5, 64))}` : hex(bytes.subarray(0, 64));
}

function hex(bytes) {
  return Array.from(bytes, byte => byte.toString(16).padStart(2, '0')).join(' ');
}

/**
 * Renders the content on multiple lines. Numbers keep their original digits.
 *
 * @param {boolean} isRaw whether to show JSON as stored, without indentation
 */
export function renderContent(content, isRaw) {
  return html`<pre tabindex="0">${content.kind === 'bytes' ? dump(content.bytes) : content.kind === 'json' && !isRaw ? pretty(content.text) : content.source}</pre>`;
}

function pretty(json) {
  const parts = [];
  let depth = 0;
  let before = '';
  const line = () => parts.push('\n' + '  '.repeat(Math.min(depth, MAX_INDENTS)));
  const tokens = json.match(TOKENS) ?? [];
  tokens.forEach((token, i) => {
    if (token === '}' || token === ']') {
      depth--;
      if (before !== '{' && before !== '[') {
        line();
      }
    } else if (before === '{' || before === '[' || before === ',') {
      line();
    }
    const kind = token[0] === '"' ? (tokens[i + 1] === ':' ? 'name' : 'string') : /[-\d]/.test(token[0]) ? 'number' : token.length > 1 ? 'word' : '';
    parts.push(kind && json.length <= MAX_COLOURED_LENGTH ? html`<span class="json-${kind}">${token}</span>` : token === ':' ? ': ' : token);
    if (token === '{' || token === '[') {
      depth++;
    }
    before = token;
  });
  return json.length <= MAX_COLOURED_LENGTH ? parts : parts.join('');
}

function dump(bytes) {
  const lines = [];
  for (let offset = 0; offset < Math.min(bytes.length, MAX_HEX_BYTES); offset += 16) {
    const row = bytes.subarray(offset, offset + 16);
    lines.push(`${offset.toString(16).padStart(6, '0')}  ${hex(row).padEnd(47)}  ${Array.from(row, byte => byte > 31 && byte < 127 ? String.fromCharCode(byte) : '.').join('')}`);
  }
  return lines.join('\n') + (bytes.length > MAX_HEX_BYTES ? '\n… download it to see the rest' : '');
}
