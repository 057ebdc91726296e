/** The part of the URL after #: a path that names the page, and parameters for its search and sorting. So every view can be bookmarked and shared. */

function split() {
  const at = location.hash.indexOf('?');
  return at < 0 ? [location.hash, ''] : [location.hash.slice(0, at), location.hash.slice(at + 1)];
}

function decoded(segment) {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

export const segments = () => split()[0].replace(/^#\/?/, '').split('/').filter(Boolean).map(decoded);

/** Empty if it is not there. */
export const parameter = name => new URLSearchParams(split()[1]).get(name) ?? '';

/**
 * Changes the URL without loading the page again.
 *
 * @param {Object<string, string>} changes an empty value removes the parameter
 * @param {boolean} isStep whether the browser's Back button returns to the URL of before
 */
export function setParameters(changes, isStep = false) {
  const [path, before] = split();
  const parameters = new URLSearchParams(before);
  Object.entries(changes).forEach(([name, value]) => value === '' ? parameters.delete(name) : parameters.set(name, value));
  const after = parameters.toString();
  if (after !== new URLSearchParams(before).toString()) {
    history[isStep ? 'pushState' : 'replaceState'](null, '', (path || '#/') + (after ? `?${after}` : ''));
  }
}

export const link = (...parts) => `#/${parts.map(encodeURIComponent).join('/')}`;
