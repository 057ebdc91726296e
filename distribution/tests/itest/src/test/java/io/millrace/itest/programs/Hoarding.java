package io.millrace.itest.programs;

import java.util.ArrayList;
import java.util.LinkedList;
import java.util.List;
import java.util.Properties;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;

/** Keeps 50 KB for each record, or allocates endlessly. The setting {@code keeps} says how. */
public final class Hoarding implements Function<Properties, Topology> {

    private static final int BYTES = 50_000;
    private static final List<byte[]> STATIC = new ArrayList<>();

    @Override
    public Topology apply(Properties config) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.addStateStore(
                Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("hoard"), Serdes.Long(), Serdes.ByteArray()));
        builder.stream("events", Consumed.with(Serdes.String(), Serdes.String()))
                .process(() -> new Hoarder(config.getProperty("keeps")), "hoard");
        return builder.build();
    }

    private static final class Hoarder extends ContextualProcessor<String, String, Void, Void> {

        private final String keeps;
        private final List<byte[]> field = new ArrayList<>();

        Hoarder(String keeps) {
            this.keeps = keeps;
        }

        @Override
        public void process(Record<String, String> record) {
            KeyValueStore<Long, byte[]> store = context().getStateStore("hoard");
            switch (keeps) {
                case "field" -> field.add(new byte[BYTES]);
                case "static" -> STATIC.add(new byte[BYTES]);
                case "store" ->
                    store.put(context().recordMetadata().orElseThrow().offset(), new byte[BYTES]);
                case "store-loop" -> {
                    for (long key = 0; key < Long.MAX_VALUE; key++) {
                        store.put(key, new byte[BYTES]);
                    }
                }
                case "loop" -> fill();
                case "stream" -> Stream.generate(() -> new byte[100]).forEach(field::add);
                case "catch" -> {
                    while (true) {
                        try {
                            fillField();
                        } catch (Throwable _) {
                            // As careless retry loops do.
                        }
                    }
                }
                case "thread" -> {
                    if (field.isEmpty()) {
                        field.add(new byte[0]);
                        new Thread(Hoarder::fill).start();
                    }
                }
                case "array" -> field.add(new byte[Integer.MAX_VALUE / 2]);
                default -> throw new IllegalArgumentException(keeps);
            }
        }

        private void fillField() {
            while (true) {
                field.add(new byte[BYTES]);
            }
        }

        private static void fill() {
            List<byte[]> local = new LinkedList<>();
            while (local.size() < Integer.MAX_VALUE) {
                local.add(new byte[100]);
            }
        }
    }
}
