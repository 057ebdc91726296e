"""Confluent's Python serializers: two versions of each format through a topic. Usage: serializers.py BOOTSTRAP URL"""
import json
import sys

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.error import SchemaRegistryError
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pool, json_format, message_factory, text_format, timestamp_pb2
from google.protobuf.descriptor_pb2 import FileDescriptorProto

BOOTSTRAP, URL = sys.argv[1:]
OLD, NEW = {"id": 1}, {"id": 2, "note": "gift"}


def registry():
    """A new client has an empty cache, so it must ask the server."""
    return SchemaRegistryClient({"url": URL})


def check(topic, old, new, incompatible, deserialize, expected):
    context = SerializationContext(topic, MessageField.VALUE)
    producer = Producer({"bootstrap.servers": BOOTSTRAP})
    for serialize in (old, new):
        producer.produce(topic, serialize(context), partition=0)
    assert producer.flush(120) == 0
    try:
        incompatible(context)
        raise AssertionError(f"{topic}: an incompatible schema was registered")
    except SchemaRegistryError as error:
        assert error.http_status_code == 409 and "id: " in error.error_message, error
    assert registry().get_versions(f"{topic}-value") == [1, 2]

    consumer = Consumer({"bootstrap.servers": BOOTSTRAP, "group.id": topic, "enable.auto.commit": False})
    consumer.assign([TopicPartition(topic, 0, 0)])
    values = [deserialize(message.value(), context) for message in consumer.consume(2, 120)]
    consumer.close()
    assert values == expected, values
    print(topic, "ok")


def avro_schema(id_type, *fields):
    return json.dumps({"type": "record", "name": "Order", "fields": [{"name": "id", "type": id_type}, *fields]})


def avro(schema, value):
    return lambda context: AvroSerializer(registry(), schema)(value, context)


AVRO_V2 = avro_schema("long", {"name": "note", "type": "string", "default": "none"})
check("python-avro", avro(avro_schema("int"), OLD), avro(AVRO_V2, NEW), avro(avro_schema("string"), {"id": "x"}),
      AvroDeserializer(registry(), AVRO_V2), [{"id": 1, "note": "none"}, NEW])


def json_schema(value, **types):
    schema = json.dumps({"title": "Order", "type": "object", "additionalProperties": False,
                         "properties": {name: {"type": type_name} for name, type_name in types.items()}})
    return lambda context: JSONSerializer(schema, registry())(value, context)


check("python-json", json_schema(OLD, id="integer"), json_schema(NEW, id="integer", note="string"),
      json_schema({"id": "x"}, id="string", note="string"),
      JSONDeserializer(None, schema_registry_client=registry()), [OLD, NEW])


def message_class(fields):
    """An Order that imports a well-known type, and a file that the serializer registers as a reference."""
    pool = descriptor_pool.DescriptorPool()
    pool.AddSerializedFile(timestamp_pb2.DESCRIPTOR.serialized_pb)
    for text in ('name: "money.proto" syntax: "proto3" message_type { name: "Money" }', """
            name: "order.proto" syntax: "proto3" dependency: ["google/protobuf/timestamp.proto", "money.proto"]
            message_type { name: "Unused" }
            message_type {
                name: "Order" %s
                field { name: "at" number: 8 type: TYPE_MESSAGE type_name: ".google.protobuf.Timestamp" }
                field { name: "total" number: 9 type: TYPE_MESSAGE type_name: ".Money" }
            }""" % fields):
        pool.AddSerializedFile(text_format.Parse(text, FileDescriptorProto()).SerializeToString())
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("Order"))


def protobuf(message_type, value):
    return lambda context: ProtobufSerializer(message_type, registry())(message_type(**value), context)


ID = 'field { name: "id" number: 1 type: TYPE_INT32 }'
ORDER_V2 = message_class(ID + 'field { name: "note" number: 2 type: TYPE_STRING }')
read_order = ProtobufDeserializer(ORDER_V2, schema_registry_client=registry())
check("python-protobuf", protobuf(message_class(ID), OLD), protobuf(ORDER_V2, NEW),
      protobuf(message_class(ID.replace("INT32", "STRING")), {"id": "x"}),
      lambda value, context: json_format.MessageToDict(read_order(value, context)), [OLD, NEW])
