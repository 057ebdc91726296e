package io.millrace.console.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.http.HttpCall;
import io.millrace.api.record.RecordConverters.Part;
import io.millrace.api.record.RecordConverters.Reading;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Matches a request's {@code key} and {@code text} against the stored and the converted bytes. Not thread-safe. */
final class RecordSearch implements Scan.Selection {

    private final RecordFilter filter;
    private final Converters converters;
    private final String topic;
    private final JsonNode chosenConverters;
    /** The parts still to convert. A part without a working converter is not retried. */
    private final Set<Part> converted = EnumSet.allOf(Part.class);

    RecordSearch(Converters converters, String topic, HttpCall call, JsonNode chosenConverters) {
        this.filter = new RecordFilter(
                call.parameter("key").orElse(""), call.parameter("text").orElse(""));
        this.converters = converters;
        this.topic = topic;
        this.chosenConverters = chosenConverters;
        if (!filter.hasText()) {
            converted.remove(Part.VALUE);
        }
    }

    @Override
    public List<ConsumerRecord<byte[], byte[]>> filter(List<ConsumerRecord<byte[], byte[]>> records)
            throws InterruptedException {
        if (records.isEmpty() || (!filter.hasKey() && !filter.hasText())) {
            return records;
        }
        byte[][] keys = convert(Part.KEY, records);
        byte[][] values = convert(Part.VALUE, records);
        List<ConsumerRecord<byte[], byte[]>> matching = new ArrayList<>();
        for (int i = 0; i < records.size(); i++) {
            ConsumerRecord<byte[], byte[]> record = records.get(i);
            if ((filter.matchesKey(record.key()) || filter.matchesKey(keys[i]))
                    && (hasText(record) || filter.matchesText(keys[i]) || filter.matchesText(values[i]))) {
                matching.add(record);
            }
        }
        return matching;
    }

    private boolean hasText(ConsumerRecord<byte[], byte[]> record) {
        return filter.matchesText(record.value())
                || filter.matchesText(record.key())
                || filter.matchesText(record.headers());
    }

    /** Returns the key or value of each record as JSON; null where it was not converted. */
    private byte[][] convert(Part part, List<ConsumerRecord<byte[], byte[]>> records) throws InterruptedException {
        byte[][] json = new byte[records.size()][];
        if (converted.contains(part)) {
            Converters.Column column = converters.read(topic, part, chosenConverters, records);
            if (column.readings().isEmpty()) {
                converted.remove(part);
            }
            for (int i = 0; i < json.length; i++) {
                Reading reading = column.of(i);
                json[i] = reading == null ? null : reading.json();
            }
        }
        return json;
    }
}
