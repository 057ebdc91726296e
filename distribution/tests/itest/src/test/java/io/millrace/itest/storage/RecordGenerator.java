package io.millrace.itest.storage;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/** Draws records, with a taste for the sizes, keys and timestamps at which storage code breaks. */
final class RecordGenerator {

    /** Shared by all brokers of a run. It lies before the timestamp of every transaction marker. */
    static final long RECENT = System.currentTimeMillis() - Duration.ofHours(1).toMillis();

    private static final List<Integer> BUFFER_SIZES =
            List.of(128, 4096, 8192, 16_384, 32_768, 49_152, 65_536, 131_072, 262_144, 524_288, 1_048_576);
    private static final List<Long> EXTREME_TIMESTAMPS =
            List.of(-1L, 0L, 1L, (1L << 31) - 1, 1L << 31, 1L << 32, 1L << 62, Long.MAX_VALUE - 1);

    private final Random random;
    private long time = RECENT;

    RecordGenerator(Random random) {
        this.random = random;
    }

    static <T> T oneOf(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    ProducerRecord<byte[], byte[]> next(TopicModel topic) {
        List<Header> headers = new ArrayList<>();
        for (int count = random.nextInt(5) == 0 ? 1 + random.nextInt(3) : 0; count > 0; count--) {
            headers.add(new RecordHeader(
                    oneOf(random, List.of("", "trace", "gr\u00f6\u00dfe")),
                    random.nextBoolean() ? null : bytes(random.nextInt(30))));
        }
        byte[] value = random.nextInt(7) == 0 ? null : bytes(size(topic));
        long timestamp = timestamp(topic);
        return new ProducerRecord<>(topic.partition.topic(), 0, null, key(topic), value, headers) {
            /** The constructor rejects -1, which the protocol allows. */
            @Override
            public Long timestamp() {
                return timestamp;
            }
        };
    }

    long timestamp(TopicModel topic) {
        time += random.nextInt(20);
        return switch (topic.timestamps) {
            case MISSING -> -1;
            case EXTREME -> random.nextInt(4) == 0 ? oneOf(random, EXTREME_TIMESTAMPS) : random.nextLong(RECENT / 2);
            case RECENT, LOG_APPEND_TIME -> time - random.nextInt(100);
        };
    }

    private byte[] key(TopicModel topic) {
        return switch (random.nextInt(25)) {
            case 0, 1 -> topic.isCompacted() ? new byte[0] : null;
            // The keys of transaction markers.
            case 2 ->
                ByteBuffer.allocate(Integer.BYTES).putInt(random.nextInt(2)).array();
            case 3, 4, 5 -> ("rare-" + random.nextInt(1_000)).getBytes(StandardCharsets.UTF_8);
            default -> ("key-" + random.nextInt(10)).getBytes(StandardCharsets.UTF_8);
        };
    }

    private int size(TopicModel topic) {
        int choice = random.nextInt(100);
        if (choice < 5) {
            return 0;
        }
        if (choice < 94 || topic.hasTinySegments) {
            return random.nextInt(400);
        }
        // The batch header and the record's own fields take up to about 100 bytes.
        return choice < 98 ? random.nextInt(10_000) : oneOf(random, BUFFER_SIZES) - random.nextInt(100);
    }

    /** Half of the values can be compressed. */
    byte[] bytes(int size) {
        byte[] bytes = new byte[size];
        if (random.nextBoolean()) {
            new SplittableRandom(random.nextLong()).nextBytes(bytes);
        } else {
            Arrays.fill(bytes, (byte) size);
        }
        return bytes;
    }
}
