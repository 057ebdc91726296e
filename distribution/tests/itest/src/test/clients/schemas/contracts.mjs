// Confluent's Node.js serializers with field encryption and CEL, in two contexts whose ids collide.
// Usage: node contracts.mjs write|read URL FILE

import assert from 'node:assert/strict';
import {readFileSync, writeFileSync} from 'node:fs';
import {createRequire} from 'node:module';

const confluent = createRequire(import.meta.url)('@confluentinc/schemaregistry');
const [action, url, file] = process.argv.slice(2);
const VALUE = confluent.SerdeType.VALUE;
const ruleConfig = {secret: 'a secret of the test'};
const ruleSet = {domainRules: [
  {name: 'adult', kind: 'CONDITION', mode: 'WRITE', type: 'CEL', expr: 'message.age >= 18'},
  {name: 'hide', kind: 'TRANSFORM', mode: 'WRITEREAD', type: 'ENCRYPT', tags: ['PII'], onFailure: 'ERROR,ERROR',
    params: {'encrypt.kek.name': 'people', 'encrypt.kms.type': 'local-kms', 'encrypt.kms.key.id': 'key'}},
]};
const contexts = [{prefix: '', field: 'ssn'}, {prefix: '/contexts/.eu', field: 'iban'}];

confluent.LocalKmsDriver.register();

function connect(prefix) {
  const rules = new confluent.RuleRegistry();
  rules.registerExecutor(new confluent.CelExecutor());
  rules.registerExecutor(new confluent.FieldEncryptionExecutor());
  return {client: new confluent.SchemaRegistryClient({baseURLs: [url + prefix], timeout: 60_000}), rules};
}

const person = (field, ...more) => JSON.stringify({type: 'record', name: 'Person', fields: [
  {name: field, type: 'string', 'confluent:tags': ['PII']}, {name: 'age', type: 'int'}, ...more]});

async function write({prefix, field}, version, schemaIdSerializer) {
  const {client, rules} = connect(prefix);
  await client.register('people-value', version);
  const serializer = new confluent.AvroSerializer(client, VALUE, {useLatestVersion: true, ruleConfig, schemaIdSerializer}, rules);
  const headers = {};
  const bytes = await serializer.serialize('people', {[field]: 'private', age: 30, note: ''}, headers);
  assert.ok(!bytes.includes('private'));
  await assert.rejects(serializer.serialize('people', {[field]: 'private', age: 3, note: ''}, {}), /adult/);
  return {prefix, field, value: bytes.toString('hex'), header: headers.__value_schema_id?.toString('hex')};
}

async function read({prefix, field, value, header}) {
  const {client, rules} = connect(prefix);
  const headers = header ? {__value_schema_id: Buffer.from(header, 'hex')} : {};
  const deserializer = new confluent.AvroDeserializer(client, VALUE, {ruleConfig}, rules);
  assert.equal((await deserializer.deserialize('people', Buffer.from(value, 'hex'), headers))[field], 'private');
}

const note = doc => ({name: 'note', type: 'string', default: '', doc});
if (action === 'write') {
  const records = [];
  for (const context of contexts) {
    records.push(await write(context, {schema: person(context.field), ruleSet}));
    records.push(await write(context, {schema: person(context.field, note('old'))}, confluent.HeaderSchemaIdSerializer));
  }
  writeFileSync(file, JSON.stringify(records));
} else {
  const records = JSON.parse(readFileSync(file));
  for (const record of records) {
    await read(record);
  }
  for (const context of contexts) {
    await read(await write(context, {schema: person(context.field, note('new'))}));
  }
  console.log('read', records.length);
}
