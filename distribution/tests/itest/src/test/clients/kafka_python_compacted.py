"""kafka_python_compacted.py BOOTSTRAP: writes the topic "emptied", and reads it until its first two segments are empty."""
import sys

from kafka import KafkaConsumer, KafkaProducer, TopicPartition
from kafka.admin import KafkaAdminClient, NewTopic

SEGMENT_BYTES = 1 << 20

bootstrap = sys.argv[1]
config = {"cleanup.policy": "compact", "segment.bytes": str(SEGMENT_BYTES), "min.cleanable.dirty.ratio": "0"}
KafkaAdminClient(bootstrap_servers=bootstrap).create_topics([NewTopic("emptied", 1, 1, topic_configs=config)])
producer = KafkaProducer(bootstrap_servers=bootstrap)
for key in (b"a", b"a", b"a", b"b"):
    producer.send("emptied", key=key, value=bytes(SEGMENT_BYTES * 2 // 3)).get()

consumer = KafkaConsumer(bootstrap_servers=bootstrap)
consumer.assign([TopicPartition("emptied", 0)])
offsets: list[int] = []
while offsets != [2, 3]:
    consumer.seek_to_beginning()
    offsets = []
    while 3 not in offsets:
        offsets += [record.offset for records in consumer.poll(timeout_ms=200).values() for record in records]
