/** The URL fragment: a path that selects the page, and search and sort parameters. It makes every view linkable. */

function split() {
  const index = location.hash.indexOf('?');
  return index < 0 ? [location.hash, ''] : [location.hash.slice(0, index), location.hash.slice(index + 1)];
}

function decode(segment) {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

export const segments = () => split()[0].replace(/^#\/?/, '').split('/').filter(Boolean).map(decode);

/** Returns an empty string if the parameter is absent. */
export const parameter = name => new URLSearchParams(split()[1]).get(name) ?? '';

/**
 * Changes the URL without loading the page again.
 *
 * @param {Object<string, string>} changes an empty value removes the parameter
 * @param {boolean} addsHistoryEntry whether the browser's Back button returns to the previous URL
 */
export function setParameters(changes, addsHistoryEntry = false) {
  const [path, before] = split();
  const parameters = new URLSearchParams(before);
  Object.entries(changes).forEach(([name, value]) => value === '' ? parameters.delete(name) : parameters.set(name, value));
  const after = parameters.toString();
  if (after !== new URLSearchParams(before).toString()) {
    history[addsHistoryEntry ? 'pushState' : 'replaceState'](null, '', (path || '#/') + (after ? `?${after}` : ''));
  }
}

export const link = (...parts) => `#/${parts.map(encodeURIComponent).join('/')}`;
