package io.millrace.sql.backend;

import io.millrace.sql.format.FieldNames;
import io.millrace.sql.format.RecordDecoder;
import io.millrace.sql.format.RegistryJson;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.record.internal.Record;

/** Reads sampled records with a source's declared columns, and reports those that do not fit. */
final class DeclarationCheck implements Consumer<Record> {
    /** Epoch seconds until the year 2134 fall before this time if they are read as milliseconds. */
    private static final long EARLY_1970 = 60 * DateTimes.DAY;

    private final TopicFormat format;
    private final Map<Column, RecordDecoder> decoders = new LinkedHashMap<>();
    private final Map<Column, String> findings = new LinkedHashMap<>();

    DeclarationCheck(TopicFormat format, List<Column> declared, List<Column> sampled, RegistryJson registry) {
        this.format = format;
        for (Column column : declared) {
            List<String> fields = FieldNames.spellings(column.name(), sampled);
            if (fields.contains(column.name())
                    || (FieldNames.ignoresCase(format.encodings(), column.name())
                            && (sampled.isEmpty() || !fields.isEmpty()))) {
                decoders.put(column, new RecordDecoder(format, List.of(column), 0, registry));
            } else if (!sampled.isEmpty()) {
                findings.put(
                        column,
                        fields.isEmpty()
                                ? "is NULL, because no sampled record has such a field"
                                : "is NULL, because its name is ambiguous; declare \"" + String.join("\" or \"", fields)
                                        + "\"");
            }
        }
    }

    @Override
    public void accept(Record record) {
        decoders.forEach((column, decoder) -> {
            try {
                boolean timestamp = column.type().is(SqlType.Kind.TIMESTAMP)
                        || column.type().is(SqlType.Kind.TIMESTAMPTZ);
                if (read(decoder, record) instanceof Long time
                        && timestamp
                        && time > DateTimes.DAY
                        && time < EARLY_1970) {
                    findings.putIfAbsent(
                            column,
                            "has a time in early 1970, because a number counts milliseconds; for epoch seconds, declare a bigint and use to_timestamp");
                }
            } catch (SqlException e) {
                findings.putIfAbsent(
                        column,
                        "cannot be read from a sampled record: " + e.getCause().getMessage());
            }
        });
    }

    private Object read(RecordDecoder decoder, Record record) {
        if (format.isAppendOnly()) {
            return decoder.row(record)[0];
        }
        return switch (decoder.change(record)) {
            case RecordDecoder.Change.Put put -> put.row()[0];
            case RecordDecoder.Change.Unreadable unreadable -> throw unreadable.problem();
            case RecordDecoder.Change.Delete _,
                    RecordDecoder.Change.Truncate _,
                    RecordDecoder.Change.Superseded _,
                    RecordDecoder.Change.Replace _ -> null;
        };
    }

    void report(Consumer<String> notices) {
        findings.forEach((column, finding) -> notices.accept("column " + column.name() + " " + finding));
    }
}
