"""Confluent's Python deserializers on a row that the converters wrote. Usage: converters.py BOOTSTRAP URL"""
import base64
import sys
from decimal import Decimal

from confluent_kafka import Consumer, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer
from confluent_kafka.schema_registry.confluent import meta_pb2
from confluent_kafka.schema_registry.json_schema import JSONDeserializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

BOOTSTRAP, URL = sys.argv[1:]
REGISTRY = SchemaRegistryClient({"url": URL})


def read(prefix, deserializer):
    topic = f"{prefix}.public.orders"
    consumer = Consumer({"bootstrap.servers": BOOTSTRAP, "group.id": topic, "enable.auto.commit": False})
    consumer.assign([TopicPartition(topic, 0, 0)])
    value = consumer.consume(1, 120)[0].value()
    consumer.close()
    return deserializer(value, SerializationContext(topic, MessageField.VALUE))


def message_class(subject):
    """Stands in for the class that protoc would generate from the registered file."""
    serialized = REGISTRY.get_latest_version(subject, fmt="serialized").schema.schema_str
    file = descriptor_pb2.FileDescriptorProto.FromString(base64.b64decode(serialized))
    pool = descriptor_pool.DescriptorPool()
    for module in (descriptor_pb2, meta_pb2):
        pool.AddSerializedFile(module.DESCRIPTOR.serialized_pb)
    pool.Add(file)
    return message_factory.GetMessageClass(pool.FindMessageTypeByName(f"{file.package}.{file.message_type[0].name}"))


row = read("avro", AvroDeserializer(REGISTRY))["after"]
assert row == {"id": 7, "name": "größe", "total": Decimal("-12.50"), "note": None, "tags": ["a", None]}, row
print("avro ok")

# This deserializer also validates the record against the registered schema.
row = read("json", JSONDeserializer(None, schema_registry_client=REGISTRY))["after"]
assert row == {"id": 7, "name": "größe", "total": "+x4=", "note": None, "tags": ["a", None]}, row
print("json ok")

envelope = message_class("protobuf.public.orders-value")
row = read("protobuf", ProtobufDeserializer(envelope, schema_registry_client=REGISTRY)).after
assert (row.id, row.name, row.HasField("note")) == (7, "größe", False), row
assert (int.from_bytes(row.total.value, "big", signed=True), row.total.scale) == (-1250, 2), row
assert [tag.value if tag.HasField("value") else None for tag in row.tags.value] == ["a", None], row
print("protobuf ok")
