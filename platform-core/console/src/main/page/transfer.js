/** Copies data to the clipboard or saves it as a file. */

/** Long enough for the browser to have opened the file. */
const KEEP_URL_MS = 60_000;

export async function copy(text) {
  if (navigator.clipboard) {
    return navigator.clipboard.writeText(text);
  }
  // A page on plain HTTP has no navigator.clipboard unless it is on localhost.
  addEventListener('copy', event => {
    event.clipboardData.setData('text/plain', text);
    event.preventDefault();
  }, {once: true});
  if (!document.execCommand('copy')) {
    throw new Error('The browser did not allow copying to the clipboard.');
  }
}

/** @param {BlobPart[]} parts */
export function save(name, parts) {
  const url = URL.createObjectURL(new Blob(parts, {type: 'application/octet-stream'}));
  Object.assign(document.createElement('a'), {href: url, download: name}).click();
  setTimeout(() => URL.revokeObjectURL(url), KEEP_URL_MS);
}
