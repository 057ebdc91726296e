package io.millrace.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Restarts a task between changes that share an LSN with their neighbours: rows of COPY, and logical messages. */
@ExtendWith(Server.class)
@Tag(Suite.SEEDED)
class ResumeIT {

    private static final String TOPIC = "resumed.public.resumed";
    private static final int TRANSACTIONS = 12;

    private final Random random = new Random(Seed.get());
    private final List<Integer> messageIds = new ArrayList<>();
    /** The id of the last row or message. */
    private int last;

    @Test
    void everyChangeArrivesOnceAndInOrder() throws Exception {
        Server.run("CREATE TABLE resumed (id int PRIMARY KEY)", "INSERT INTO resumed VALUES (0)");
        try (Capture capture = Capture.of("resumed", "public.resumed")
                .with(Map.of("max.batch.size", "1", "slot.retry.delay.ms", "200", "slot.max.retries", "100"))
                .start()) {
            capture.take(TOPIC, 1);
            for (int i = 0; i < TRANSACTIONS; i++) {
                Server.run(change() + "; " + change() + "; " + change());
            }
            Server.run("INSERT INTO resumed VALUES (" + ++last + ")");

            while (!ids(capture).contains(last)) {
                int count = ids(capture).size();
                capture.runUntil(() -> ids(capture).size() > count);
                assertThat(ids(capture)).doesNotHaveDuplicates();
                capture.stop().start();
            }

            // pgoutput sends logical messages since PostgreSQL 14.
            boolean sendsMessages = Server.has("SELECT 1 WHERE current_setting('server_version_num')::int >= 140000");
            List<Integer> expected = IntStream.rangeClosed(1, last)
                    .boxed()
                    .filter(id -> sendsMessages || !messageIds.contains(id))
                    .toList();
            assertThat(ids(capture)).isEqualTo(expected);
        }
    }

    private String change() {
        return switch (random.nextInt(4)) {
            case 0 -> "INSERT INTO resumed VALUES (" + ++last + ")";
            case 1 -> {
                messageIds.add(++last);
                yield "SELECT pg_logical_emit_message(true, '" + last + "', '')";
            }
            case 2 -> CaptureConfig.HEARTBEAT_QUERY;
            default -> "COPY resumed FROM PROGRAM 'seq " + (last + 1) + " " + (last += 3) + "'";
        };
    }

    private static List<Integer> ids(Capture capture) {
        List<Integer> ids = new ArrayList<>();
        for (SourceRecord record : capture.rest()) {
            if (TOPIC.equals(record.topic())) {
                ids.add(((Struct) record.key()).getInt32("id"));
            } else if ("resumed.message".equals(record.topic())) {
                ids.add(Integer.valueOf(((Struct) record.key()).getString("prefix")));
            }
        }
        return ids;
    }
}
