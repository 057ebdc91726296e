// Confluent's Node.js serializers: two versions of each format. Usage: node serializers.mjs URL

import assert from 'node:assert/strict';
import {createRequire} from 'node:module';

// The same module instances as the serializers use.
const require = createRequire(import.meta.url);
const confluent = require('@confluentinc/schemaregistry');
const {create, createFileRegistry, fromJson} = require('@bufbuild/protobuf');
const {FileDescriptorProtoSchema} = require('@bufbuild/protobuf/wkt');

const VALUE = confluent.SerdeType.VALUE;
const OLD = {id: 1};
const NEW = {id: 2, note: 'gift'};

// A new client has an empty cache, so it must ask the server.
const registry = () => new confluent.SchemaRegistryClient({baseURLs: [process.argv[2]], timeout: 60_000});

async function check(topic, [old, changed, incompatible], deserialize) {
  const records = [await old(topic), await changed(topic)];
  await assert.rejects(incompatible(topic), error => error.status === 409 && error.message.includes('id: '));
  assert.deepEqual(await registry().getAllVersions(`${topic}-value`), [1, 2]);
  assert.deepEqual([await deserialize(topic, records[0]), await deserialize(topic, records[1])], [OLD, NEW]);
  console.log(topic, 'ok');
}

const withSchema = (Serializer, schemaType, schema, value) => async topic => {
  await registry().register(`${topic}-value`, {schemaType, schema: JSON.stringify(schema)});
  return new Serializer(registry(), VALUE, {useLatestVersion: true}).serialize(topic, value);
};
const plain = Deserializer => async (topic, bytes) =>
  ({...await new Deserializer(registry(), VALUE, {}).deserialize(topic, bytes)});

const avro = (value, ...fields) =>
  withSchema(confluent.AvroSerializer, 'AVRO', {type: 'record', name: 'Order', fields}, value);
await check('node-avro', [
  avro(OLD, {name: 'id', type: 'int'}),
  avro(NEW, {name: 'id', type: 'int'}, {name: 'note', type: 'string', default: ''}),
  avro({id: 'x'}, {name: 'id', type: 'string'}),
], plain(confluent.AvroDeserializer));

const json = (value, properties) =>
  withSchema(confluent.JsonSerializer, 'JSON', {type: 'object', additionalProperties: false, properties}, value);
await check('node-json', [
  json(OLD, {id: {type: 'integer'}}),
  json(NEW, {id: {type: 'integer'}, note: {type: 'string'}}),
  json({id: 'x'}, {id: {type: 'string'}, note: {type: 'string'}}),
], plain(confluent.JsonDeserializer));

function orderType(types) {
  const field = Object.entries(types).map(([name, type], index) =>
    ({name, jsonName: name, type, number: index + 1, label: 'LABEL_OPTIONAL'}));
  const file = {name: 'order.proto', syntax: 'proto3', messageType: [{name: 'Order', field}]};
  return createFileRegistry(fromJson(FileDescriptorProtoSchema, file), () => undefined).getMessage('Order');
}

const protobuf = (value, type) => topic => {
  const serializer = new confluent.ProtobufSerializer(registry(), VALUE, {autoRegisterSchemas: true});
  serializer.registry.add(type);
  return serializer.serialize(topic, create(type, value));
};
await check('node-protobuf', [
  protobuf(OLD, orderType({id: 'TYPE_INT32'})),
  protobuf(NEW, orderType({id: 'TYPE_INT32', note: 'TYPE_STRING'})),
  protobuf({id: 'x'}, orderType({id: 'TYPE_STRING'})),
], async (topic, bytes) => {
  const {$typeName, ...fields} = await plain(confluent.ProtobufDeserializer)(topic, bytes);
  assert.equal($typeName, 'Order');
  return fields;
});
