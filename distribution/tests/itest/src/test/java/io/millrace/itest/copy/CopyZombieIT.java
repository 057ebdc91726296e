package io.millrace.itest.copy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.itest.support.Millrace;
import io.millrace.testing.Suite;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A frozen node's task runs for a moment after it wakes up. To take chance out of that, a paused task is the zombie
 * here, and the test does what its successor would have done.
 */
@Tag(Suite.FAULTS)
class CopyZombieIT extends CopyFixture {

    private static final String OF_SLOT = "SELECT %s FROM pg_replication_slots WHERE database = current_database()";

    @Test
    void aZombieDoesNotReplaceTheSlotThatItsSuccessorAdvanced() throws Exception {
        databases("postgresql", "postgresql");
        source.run("CREATE TABLE t (v int PRIMARY KEY)", "INSERT INTO t VALUES (0)");
        node = Millrace.start(directory.resolve("data"));
        node.await("the connector runtime", TIMEOUT, () -> node.answers("/copies"));
        create();
        awaitState("streaming");
        String connector = "/connectors/" + source.name();
        node.send("PUT", connector + "/pause", null);
        await(() -> source.rows(OF_SLOT.formatted("active::text")), List.of("false"));

        JsonNode committed = node.get(connector + "/offsets").at("/offsets/0");
        ObjectNode offset = committed.get("offset").deepCopy();
        offset.put("position", advanceSlot());
        commit(committed.get("partition"), offset);
        node.send("PUT", connector + "/resume", null);
        source.run("INSERT INTO t VALUES (1)");

        awaitRows("SELECT v FROM t ORDER BY v", "0", "1");
        assertThat(node.get(connector + "/offsets").at("/offsets/0/offset/epoch"))
                .as("the epoch, which changes with the slot")
                .isEqualTo(offset.get("epoch"));
    }

    /** Returns the slot's new position, which skips no row. */
    private long advanceSlot() throws Exception {
        source.run("SELECT pg_logical_emit_message(true, 'test', 'WAL without rows')");
        String advance = "(pg_replication_slot_advance(slot_name, pg_current_wal_insert_lsn())).end_lsn - '0/0'";
        return Long.parseLong(source.rows(OF_SLOT.formatted(advance)).getFirst());
    }

    private void commit(JsonNode partition, JsonNode offset) throws Exception {
        String key = JSON.writeValueAsString(List.of(source.name(), partition));
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", node.bootstrap()),
                new StringSerializer(),
                new StringSerializer())) {
            producer.send(new ProducerRecord<>("connect-offsets", key, offset.toString()))
                    .get();
        }
    }
}
