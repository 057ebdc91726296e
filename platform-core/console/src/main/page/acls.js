/** The table of ACLs, and the dialogs that create and delete them. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {keyed} from './lib/lit-html/directives/keyed.js';
import {openDialog} from './dialog.js';
import {redraw} from './draw.js';
import {plural} from './figures.js';
import {request} from './platform.js';
import {matches, table} from './table.js';

export const ACLS = 'console/data/acls';
const CLUSTER = 'kafka-cluster';
/** The operations that Kafka has for each type of resource, besides ALL. */
const OPERATIONS = {
  TOPIC: ['READ', 'WRITE', 'CREATE', 'DELETE', 'ALTER', 'DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  GROUP: ['READ', 'DELETE', 'DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  CLUSTER: ['DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER', 'ALTER_CONFIGS', 'CREATE', 'CLUSTER_ACTION', 'IDEMPOTENT_WRITE'],
  TRANSACTIONAL_ID: ['WRITE', 'DESCRIBE'],
  DELEGATION_TOKEN: ['DESCRIBE'],
  USER: ['CREATE_TOKENS', 'DESCRIBE_TOKENS'],
};

/** Formats a constant as kafka-acls.sh spells it, such as DescribeConfigs. */
const displayName = constant => constant.toLowerCase().replace(/(?:^|_)(.)/g, (_, letter) => letter.toUpperCase());

const COLUMNS = [
  {title: 'Principal', kind: 'name', value: acl => acl.principal},
  {title: 'Permission', value: acl => displayName(acl.permission), cell: acl => html`<span class="state ${acl.permission === 'DENY' ? 'bad' : 'good'}">${displayName(acl.permission)}</span>`},
  {title: 'Operation', value: acl => displayName(acl.operation)},
  {title: 'Resource type', value: acl => displayName(acl.resource_type)},
  {title: 'Resource name', kind: 'name', value: acl => acl.resource_name},
  {title: 'Pattern', value: acl => displayName(acl.pattern_type)},
  {title: 'Host', value: acl => acl.host},
];

const describe = acl => `${displayName(acl.permission)} ${acl.principal} to ${displayName(acl.operation)} ${displayName(acl.resource_type)} ${
  acl.pattern_type === 'PREFIXED' ? 'prefix ' : ''}${acl.resource_name}${acl.host === '*' ? '' : ` from ${acl.host}`}`;

export const matchingAcls = acls => acls.filter(acl => matches(...COLUMNS.map(column => column.value(acl))));

/** @param {(() => Promise<void>)|null} changed null if the ACLs are read-only */
export function aclTable(acls, onChange) {
  const actions = {title: 'Actions', cell: acl => html`<button class="small risky" aria-label="Delete ACL: ${describe(acl)}" @click=${() => deleteAcl(acl, onChange)}>Delete</button>`};
  return table(onChange ? [...COLUMNS, actions] : COLUMNS, acls, {name: 'acls', key: acl => JSON.stringify(acl)});
}

function deleteAcl(acl, onChange) {
  openDialog({
    title: 'Delete this ACL?', submitLabel: 'Delete', isDestructive: true, body: () => html`<p class="long">${describe(acl)}</p>`,
    action: async () => {
      await request('DELETE', `${ACLS}?${new URLSearchParams(acl)}`);
      await onChange();
      return 'ACL deleted.';
    },
  });
}

const options = constants => constants.map(constant => html`<option value=${constant}>${displayName(constant)}</option>`);

/** @param {string[]} users the suggestions for the principal */
export function createAcl(users, onChange) {
  let type = 'TOPIC';
  openDialog({
    title: 'Create ACL', submitLabel: 'Create',
    body: () => html`<label>Principal <input name="principal" required list="principals" placeholder="User:ann" autocomplete="off" spellcheck="false" autofocus></label>
      <datalist id="principals">${users.map(user => html`<option value="User:${user}"></option>`)}</datalist>
      <div class="pair"><label>Permission <select name="permission">${options(['ALLOW', 'DENY'])}</select></label>
        <label>Resource type <select name="resource_type" @change=${event => {
          type = event.target.value;
          redraw();
        }}>${options(Object.keys(OPERATIONS))}</select></label>
        <label>Host <input name="host" required value="*" size="12" autocomplete="off"></label></div>
      ${type === 'CLUSTER' ? nothing : html`<div class="pair">
        <label>Resource name <input name="resource_name" required placeholder="* for all" autocomplete="off" spellcheck="false"></label>
        <label>Pattern <select name="pattern_type">${options(['LITERAL', 'PREFIXED'])}</select></label></div>`}
      <fieldset><legend>Operations</legend>${keyed(type, [...OPERATIONS[type], 'ALL'].map(operation => html`<label class="switch">
        <input type="checkbox" name="operation" value=${operation}> ${displayName(operation)}</label>`))}</fieldset>
      <p class="hint">A consumer needs Read on its topics and on its group; a producer needs Write. Deny wins over Allow.</p>`,
    action: async form => {
      const operations = form.getAll('operation');
      if (!operations.length) {
        throw new Error('Choose at least one operation.');
      }
      const name = form.get('principal').trim();
      const acl = {principal: name.includes(':') ? name : `User:${name}`, host: form.get('host').trim(), permission: form.get('permission'), resource_type: type,
        resource_name: form.get('resource_name')?.trim() ?? CLUSTER, pattern_type: form.get('pattern_type') ?? 'LITERAL'};
      await request('POST', ACLS, {acls: operations.map(operation => ({...acl, operation}))});
      await onChange();
      return `${plural(operations.length, 'ACL')} created.`;
    },
  });
}
