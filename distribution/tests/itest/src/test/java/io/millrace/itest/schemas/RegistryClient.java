package io.millrace.itest.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.Millrace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Requests to the built-in schema registry of a node. An error response is an {@link IOException}. */
record RegistryClient(Millrace node) {

    private static final int PARTITIONS = 3;

    /** Returns the body of a request that carries a schema. Single quotes in the schema stand for double quotes. */
    static String body(String type, String schema) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("schemaType", type)
                .put("schema", schema.replace('\'', '"'))
                .toString();
    }

    /** Returns an Avro schema that differs for each number. */
    static String numbered(int number) {
        return "{\"type\":\"fixed\",\"name\":\"f\",\"size\":" + number + "}";
    }

    /** Waits for the bundle, which starts after the node reports that it is ready. */
    static RegistryClient of(Millrace node) {
        node.await("the schema registry", Duration.ofMinutes(2), () -> node.answers("/schemas/types"));
        return new RegistryClient(node);
    }

    int register(String subject, String type, String schema) throws IOException, InterruptedException {
        return node.send("POST", "/subjects/" + subject + "/versions", body(type, schema))
                .get("id")
                .intValue();
    }

    /** Creates a topic with three partitions whose values the broker validates. */
    void createValidatedTopic(String topic, String strategy) throws ExecutionException, InterruptedException {
        try (Admin admin = Admin.create(ClientSettings.of(node.bootstrap(), Map.of()))) {
            Map<String, String> config = Map.of(
                    "confluent.value.schema.validation",
                    "true",
                    "confluent.value.subject.name.strategy",
                    "io.confluent.kafka.serializers.subject." + strategy);
            admin.createTopics(List.of(new NewTopic(topic, Optional.of(PARTITIONS), Optional.empty()).configs(config)))
                    .all()
                    .get();
        }
    }

    /** Writes a record with each id to each partition, and returns the ids that were accepted. All must agree. */
    List<Integer> acceptedIds(String topic, List<Integer> ids) throws InterruptedException {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", node.bootstrap(), "compression.type", "lz4", "linger.ms", 0);
        List<Integer> accepted = new ArrayList<>();
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int id : ids) {
                byte[] value = ByteBuffer.allocate(6).putInt(1, id).array();
                int written = 0;
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    try {
                        producer.send(new ProducerRecord<>(topic, partition, null, value))
                                .get();
                        written++;
                    } catch (ExecutionException e) {
                        assertThat(e).cause().isInstanceOf(InvalidRecordException.class);
                    }
                }
                assertThat(written).as("the records with id %d", id).isIn(0, PARTITIONS);
                if (written > 0) {
                    accepted.add(id);
                }
            }
        }
        return accepted;
    }

    String schema(int id) throws IOException, InterruptedException {
        return node.get("/schemas/ids/" + id).get("schema").textValue();
    }
}
