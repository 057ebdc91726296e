/** The dialogs that register and delete schemas. */

import {html} from './lib/lit-html/lit-html.js';
import {openDialog} from './dialog.js';
import {request, path} from './platform.js';

export const TYPES = {AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema'};

/** A browser would resolve the path segments . and .., so such a subject is qualified with the default context. */
export const inPath = subject => /^\.\.?$/.test(subject) ? `:.:${subject}` : subject;

function parseReference(line) {
  const [, name, subject, version] = /^([^=]+)=(.+):(\d+)$/.exec(line) ?? [];
  if (!name) {
    throw new Error(`“${line}” is not a reference. Write NAME=SUBJECT:VERSION.`);
  }
  return {name: name.trim(), subject: subject.trim(), version: Number(version)};
}

/**
 * @param {{subject?: string, schemaType?: string, schema?: string, references?: object[]}} draft has no subject for a new one
 * @param {(subject: string) => Promise<void>|void} onDone
 */
export function register({subject, schemaType = 'AVRO', schema = '', references = []}, onDone) {
  openDialog({
    title: subject ? `New version of ${subject}` : 'Register a schema', submitLabel: 'Register',
    body: () => html`<div class="pair"><label ?hidden=${Boolean(subject)}>Subject <input name="subject" required value=${subject ?? ''} placeholder="orders-value"
          autocomplete="off" autocapitalize="none" spellcheck="false"></label>
        <label>Type <select name="type">${Object.entries(TYPES).map(([id, name]) => html`<option value=${id} ?selected=${id === schemaType}>${name}</option>`)}</select></label></div>
      <label>Schema <textarea name="schema" class="wide" required rows="13" spellcheck="false" .defaultValue=${schema}></textarea></label>
      <details ?open=${references.length > 0}><summary>References</summary>
        <label>Imported schemas, one per line <textarea name="references" rows="2" spellcheck="false" placeholder="NAME=SUBJECT:VERSION"
          .defaultValue=${references.map(each => `${each.name}=${each.subject}:${each.version}`).join('\n')}></textarea></label></details>`,
    action: async form => {
      const name = subject ?? form.get('subject').trim();
      const {id} = await request('POST', path('subjects', inPath(name), 'versions'), {schemaType: form.get('type'), schema: form.get('schema'),
        references: form.get('references').split('\n').map(line => line.trim()).filter(Boolean).map(parseReference)});
      await onDone(name);
      return `Schema ID ${id} is registered under ${name}.`;
    },
  });
}

/** @param {(isAll: boolean) => Promise<void>|void} onDone receives whether the whole subject was deleted */
export function remove(subject, version, onDone) {
  openDialog({
    title: `Delete from ${subject}?`, submitLabel: 'Delete', isDestructive: true,
    body: () => html`<label>Versions <select name="scope"><option value="one">Version ${version}</option><option value="all">All versions, and the subject’s settings</option></select></label>
      <p>This is a soft delete: records that use these schemas stay readable. <code>millrace schema delete --permanent</code> erases them afterwards.</p>`,
    action: async form => {
      const isAll = form.get('scope') === 'all';
      await request('DELETE', path('subjects', inPath(subject), ...isAll ? [] : ['versions', version]));
      await onDone(isAll);
      return isAll ? `Subject ${subject} deleted.` : `Version ${version} of ${subject} deleted.`;
    },
  });
}
