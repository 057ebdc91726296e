package io.millrace.broker.control;

import io.millrace.broker.metadata.MetadataRecord;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * What a controller answers.
 *
 * @param error   {@link Errors#NONE} if it was done as asked
 * @param records to be committed together before the answer is given; may be empty
 */
public record Decision(Errors error, List<MetadataRecord> records) {

    static Decision refused(Errors error) {
        return new Decision(error, List.of());
    }

    static Decision done(List<MetadataRecord> records) {
        return new Decision(Errors.NONE, records);
    }
}
