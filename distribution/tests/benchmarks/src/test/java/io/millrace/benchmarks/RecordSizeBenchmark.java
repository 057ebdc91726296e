package io.millrace.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.postgres.EmbeddedPostgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prints the bytes of a captured row's key, value and headers with each converter. */
class RecordSizeBenchmark {

    private static final int ROWS = 10_000;
    private static final String JSON = "org.apache.kafka.connect.json.JsonConverter";
    private static final Map<String, String> CONVERTERS = Map.of(
            "json", JSON,
            "schemaless", JSON,
            "jsonschema", "io.confluent.connect.json.JsonSchemaConverter",
            "protobuf", "io.confluent.connect.protobuf.ProtobufConverter",
            "avro", "io.confluent.connect.avro.AvroConverter");

    @TempDir
    private Path directory;

    @Test
    void run() throws Exception {
        Map<String, Long> sizes = new LinkedHashMap<>();
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start(directory.resolve("postgres"));
                Connection connection = DriverManager.getConnection(postgres.url(), "postgres", "");
                Statement statement = connection.createStatement();
                Millrace node = Millrace.start(directory.resolve("data"))) {
            statement.execute("CREATE TABLE rows (id bigint PRIMARY KEY, amount int, placed timestamptz, note text)");
            statement.execute("INSERT INTO rows SELECT n, n, now(), repeat(md5(n::text), 2) FROM generate_series(1, "
                    + ROWS + ") n");
            node.awaitPlugin("cdc");
            String url = postgres.url().replace("jdbc:postgresql://", "postgresql://postgres@");
            for (String name : CONVERTERS.keySet()) {
                capture(node, url, name);
                sizes.put(name, bytes(node, name + ".public.rows") / ROWS);
            }
        }
        System.out.println("RESULT bytes per row: " + sizes);
    }

    private static void capture(Millrace node, String url, String name) throws Exception {
        String schemas = name.equals("schemaless")
                ? "\"key.converter.schemas.enable\": \"false\", \"value.converter.schemas.enable\": \"false\","
                : "";
        node.send("PUT", "/connectors/" + name + "/config", """
            {"connector.class": "io.millrace.cdc.CdcSourceConnector", "database.url": "%1$s", "topic.prefix": "%2$s",
             %3$s "key.converter": "%4$s", "value.converter": "%4$s"}
            """.formatted(url, name, schemas, CONVERTERS.get(name)));
    }

    private static long bytes(Millrace node, String topic) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", node.bootstrap(),
                "auto.offset.reset", "earliest",
                "allow.auto.create.topics", "false",
                "isolation.level", "read_committed");
        long bytes = 0;
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            for (int rows = 0; rows < ROWS; ) {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMinutes(1));
                assertThat(records)
                        .as("more rows in %s: %s", topic, node.output())
                        .isNotEmpty();
                rows += records.count();
                for (ConsumerRecord<byte[], byte[]> record : records) {
                    bytes += record.serializedKeySize() + record.serializedValueSize();
                    for (Header header : record.headers()) {
                        bytes += header.key().length() + (header.value() == null ? 0 : header.value().length);
                    }
                }
            }
        }
        return bytes;
    }
}
