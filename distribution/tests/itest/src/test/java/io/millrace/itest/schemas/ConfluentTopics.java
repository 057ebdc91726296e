package io.millrace.itest.schemas;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.Millrace;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes the topics of a registry as Confluent's does. */
final class ConfluentTopics {

    private final Millrace node;
    private final String keysTopic;

    ConfluentTopics(Millrace node, String keysTopic) throws ExecutionException, InterruptedException {
        this.node = node;
        this.keysTopic = keysTopic;
        try (Admin admin = Admin.create(ClientSettings.of(node.bootstrap(), Map.of()))) {
            admin.createTopics(Stream.of("_schemas", keysTopic)
                            .map(name -> new NewTopic(name, 1, (short) 1).configs(Map.of("cleanup.policy", "compact")))
                            .toList())
                    .all()
                    .get();
        }
    }

    void addVersion(JsonNode version) throws ExecutionException, InterruptedException {
        ObjectNode key = JsonNodeFactory.instance.objectNode().put("keytype", "SCHEMA");
        key.setAll(version.<ObjectNode>deepCopy().retain("subject", "version"));
        send("_schemas", key.put("magic", 1), version);
    }

    void addKey(JsonNode encryptionKey) throws ExecutionException, InterruptedException {
        ObjectNode value =
                encryptionKey.<ObjectNode>deepCopy().put("type", encryptionKey.has("kekName") ? "DEK" : "KEK");
        ObjectNode key = value.deepCopy().retain("type", "name", "kekName", "subject", "algorithm", "version");
        send(keysTopic, key.put("tenant", "default"), value.without("ts"));
    }

    private void send(String topic, JsonNode key, JsonNode value) throws ExecutionException, InterruptedException {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", node.bootstrap()),
                new StringSerializer(),
                new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, key.toString(), value.toString()))
                    .get();
        }
    }
}
