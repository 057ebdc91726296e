package io.millrace.cdc;

import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;

/** The keys that a sink's copy of a table would have after applying the captured records. */
final class CopiedKeys {

    private final Capture capture;
    private final String topic;
    private final Set<Integer> keys = new TreeSet<>();

    CopiedKeys(Capture capture, String topic) {
        this.capture = capture;
        this.topic = topic;
    }

    /** Applies records until the copy has exactly these keys. */
    void await(int... expected) throws InterruptedException {
        Set<Integer> wanted = Arrays.stream(expected).boxed().collect(Collectors.toSet());
        while (!keys.equals(wanted)) {
            capture.take(topic, 1).forEach(this::apply);
        }
    }

    private void apply(SourceRecord record) {
        int key = ((Struct) record.key()).getInt32("id");
        if (record.value() == null || ((Struct) record.value()).getStruct("after") == null) {
            keys.remove(key);
        } else {
            keys.add(key);
        }
    }
}
