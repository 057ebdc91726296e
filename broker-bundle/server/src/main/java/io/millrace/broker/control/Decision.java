package io.millrace.broker.control;

import io.millrace.broker.metadata.MetadataRecord;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * The result of a controller operation.
 *
 * @param error {@link Errors#NONE} on success
 * @param records the records to commit atomically before responding; may be empty
 */
public record Decision(Errors error, List<MetadataRecord> records) {

    static Decision rejected(Errors error) {
        return new Decision(error, List.of());
    }

    static Decision accepted(List<MetadataRecord> records) {
        return new Decision(Errors.NONE, records);
    }
}
