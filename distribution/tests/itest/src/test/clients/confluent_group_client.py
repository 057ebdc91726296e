"""confluent_group_client.py BOOTSTRAP COUNT: librdkafka 2.12 or later with group.protocol=consumer."""
import sys
import time

from confluent_kafka import Consumer, ConsumerGroupType, Producer
from confluent_kafka.admin import AdminClient, NewTopic

from roundtrip import Check, key, value

bootstrap, count = sys.argv[1], int(sys.argv[2])
TOPIC = "group-protocol"


def subscribe(subscription):
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": TOPIC, "group.protocol": "consumer",
                         "auto.offset.reset": "earliest"})
    consumer.subscribe([subscription])
    return consumer


def poll_until(what, condition):
    deadline = time.time() + 60
    while not condition():
        assert time.time() < deadline, "timed out waiting for " + what
        for consumer in consumers:
            for message in consumer.consume(1000, 0.1):
                assert not message.error(), message.error()
                check.add(message.key(), message.value(), message.headers())


admin = AdminClient({"bootstrap.servers": bootstrap})
admin.create_topics([NewTopic(TOPIC, 6, 1)])[TOPIC].result(30)
check, consumers = Check(count), [subscribe(TOPIC), subscribe("^group-prot.*")]
poll_until("three partitions each", lambda: all(len(consumer.assignment()) == 3 for consumer in consumers))

producer = Producer({"bootstrap.servers": bootstrap, "queue.buffering.max.messages": count})
for i in range(count):
    producer.produce(TOPIC, key=key(i), value=value(i), headers=[("n", value(i))])
assert producer.flush(60) == 0, "records were not acknowledged"
poll_until("all records", check.complete)
assert admin.describe_consumer_groups([TOPIC])[TOPIC].result(30).type == ConsumerGroupType.CONSUMER

consumers.pop().close()
poll_until("the partitions of the member that left", lambda: len(consumers[0].assignment()) == 6)
consumers[0].close()
print("ok confluent-kafka group.protocol=consumer", flush=True)
