// kafkajs_compacted.mjs BOOTSTRAP: reads the topic that kafka_python_compacted.py leaves.
import assert from 'node:assert';
import kafkajs from 'kafkajs';

const kafka = new kafkajs.Kafka({ brokers: [process.argv[2]], logLevel: kafkajs.logLevel.ERROR });
const consumer = kafka.consumer({ groupId: 'emptied' });
await consumer.connect();
await consumer.subscribe({ topic: 'emptied', fromBeginning: true });
const offsets = [];
await new Promise((resolve, reject) => {
  consumer.run({
    eachMessage: async ({ message }) => {
      if (offsets.push(message.offset) === 2) resolve();
    },
  }).catch(reject);
});
await consumer.disconnect();
assert.deepStrictEqual(offsets, ['2', '3']);
