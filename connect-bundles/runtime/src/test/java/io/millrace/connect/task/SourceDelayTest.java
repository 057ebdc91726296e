package io.millrace.connect.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

class SourceDelayTest {

    private static final SourceRecord TOMBSTONE = new SourceRecord(null, null, "t", null, null);

    private final SourceDelay delay = new SourceDelay();

    private static SourceRecord change(long committedMs, String snapshot) {
        Schema source = SchemaBuilder.struct()
                .field("ts_ms", Schema.INT64_SCHEMA)
                .field("snapshot", Schema.STRING_SCHEMA)
                .build();
        Schema envelope = SchemaBuilder.struct().field("source", source).build();
        Struct value = new Struct(envelope)
                .put("source", new Struct(source).put("ts_ms", committedMs).put("snapshot", snapshot));
        return new SourceRecord(null, null, "t", envelope, value);
    }

    @Test
    void aSnapshotIsNeverFreshAndAChangeIsAsLateAsItsCommit() {
        delay.polled(List.of(change(1_000, "true")), 1_000);
        delay.polled(null, 2_000);
        assertThat(delay.millis(2_000)).isNull();
        delay.polled(List.of(change(1_000, "false"), TOMBSTONE), 9_000);
        assertThat(delay.millis(9_000)).isEqualTo(8_000);
    }

    @Test
    void aSourceThatHasNotRunOutOfRecordsForAWhileIsUnknown() {
        delay.polled(List.of(), 1_000);
        assertThat(delay.millis(2_000)).isZero();
        delay.polled(List.of(TOMBSTONE), 60_000);
        assertThat(delay.millis(60_000)).isNull();
    }
}
