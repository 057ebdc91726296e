/** Keys, values and headers of records: what they are, and how one reads them. Whatever they hold stays text. */

import {html} from './lib/lit-html/lit-html.js';

const TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*|true|false|null|[[\]{},:]/g;
const UNPRINTABLE = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f]/;
const MOST_HEX_BYTES = 4096;
/** Longer JSON is indented but not coloured: an element for each token would stall the page. */
const MOST_COLOURED = 100_000;
const MOST_INDENTS = 40;
/** A run of Unicode escapes, or any other escape, which is matched so that an escaped backslash begins none. */
const ESCAPES = /(?:\\u[0-9a-fA-F]{4})+|\\./g;
const VISIBLE = /^[\p{L}\p{M}\p{N}\p{P}\p{S}]+$/u;

/**
 * @typedef {object} Content
 * @property {'none'|'json'|'text'|'bytes'} kind
 * @property {string} text for one line
 * @property {string} [source] the text as it is stored
 * @property {Uint8Array} [bytes]
 * @property {boolean} isCut whether there is more of it than was sent here
 */

/** @param {string|null} base64 @param {number} length of all of it @returns {Content} */
export function read(base64, length) {
  if (base64 === null) {
    return {kind: 'none', text: 'null', isCut: false};
  }
  const bytes = Uint8Array.from(atob(base64), letter => letter.charCodeAt(0));
  const isCut = bytes.length < length;
  let text;
  try {
    text = new TextDecoder('utf-8', {fatal: true, ignoreBOM: true}).decode(bytes, {stream: isCut});
  } catch {
    text = null;
  }
  if (text === null || UNPRINTABLE.test(text)) {
    return {kind: 'bytes', text: described(bytes), bytes, isCut};
  }
  const kind = !isCut && isJson(text) ? 'json' : 'text';
  return {kind, text: kind === 'json' ? unescaped(text) : text, source: text, bytes, isCut};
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

function described(bytes) {
  const view = new DataView(bytes.buffer);
  if (bytes.length === 8) {
    return `${hex(bytes)}  (${view.getBigInt64(0)})`;
  }
  if (bytes.length === 4) {
    return `${hex(bytes)}  (${view.getInt32(0)})`;
  }
  // As the serializers of a schema registry begin.
  return bytes.length > 5 && bytes[0] === 0 ? `schema ${view.getUint32(1)}: ${hex(bytes.subarray(5, 64))}` : hex(bytes.subarray(0, 64));
}

function hex(bytes) {
  return Array.from(bytes, byte => byte.toString(16).padStart(2, '0')).join(' ');
}

/**
 * On as many lines as it needs. Numbers keep the digits that they were sent with.
 *
 * @param {boolean} isRaw whether JSON stays as it is stored
 */
export function whole(content, isRaw) {
  return html`<pre tabindex="0">${content.kind === 'bytes' ? dump(content.bytes) : content.kind === 'json' && !isRaw ? pretty(content.text) : content.source}</pre>`;
}

function pretty(json) {
  const parts = [];
  let depth = 0;
  let before = '';
  const line = () => parts.push('\n' + '  '.repeat(Math.min(depth, MOST_INDENTS)));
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
    parts.push(kind && json.length <= MOST_COLOURED ? html`<span class="json-${kind}">${token}</span>` : token === ':' ? ': ' : token);
    if (token === '{' || token === '[') {
      depth++;
    }
    before = token;
  });
  return json.length <= MOST_COLOURED ? parts : parts.join('');
}

function dump(bytes) {
  const lines = [];
  for (let at = 0; at < Math.min(bytes.length, MOST_HEX_BYTES); at += 16) {
    const row = bytes.subarray(at, at + 16);
    lines.push(`${at.toString(16).padStart(6, '0')}  ${hex(row).padEnd(47)}  ${Array.from(row, byte => byte > 31 && byte < 127 ? String.fromCharCode(byte) : '.').join('')}`);
  }
  return lines.join('\n') + (bytes.length > MOST_HEX_BYTES ? '\n… download it for the rest' : '');
}
