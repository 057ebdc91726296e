package io.millrace.hosted;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MissingSerdeTest {

    @TempDir
    private Path directory;

    @Test
    void aMissingSerdeFailsWithTheStoreNameAndTheFix() throws Exception {
        Settings settings = Settings.of("prices", Map.of(), "localhost:9092", directory);
        assertThatThrownBy(() -> new FlowDriver(
                        () -> {
                            StreamsBuilder builder = new StreamsBuilder();
                            builder.table("prices", Consumed.with(Serdes.String(), Serdes.String()))
                                    .mapValues(String::length, Materialized.as("lengths"));
                            return builder.build();
                        },
                        settings,
                        Map.of("prices", 1),
                        1 << 20))
                .hasMessageContaining("store lengths")
                .hasMessageContaining("Please specify a key serde");
    }
}
