package io.millrace.api.broker;

import java.util.UUID;

/** Tells the broker which schema ids a topic's records may have. An OSGi service of the schema registry. Thread-safe. */
public interface SchemaIdValidator {

    /** How the subject of a key or value is named. */
    enum SubjectNameStrategy {
        /** {@code TOPIC-key} or {@code TOPIC-value} */
        TOPIC_NAME,
        /** The full name of the schema's record type */
        RECORD_NAME,
        /** {@code TOPIC-} and the full name of the schema's record type */
        TOPIC_RECORD_NAME
    }

    /**
     * Whether the schema is registered under the subject that the strategy names. Blocks for a few seconds at most.
     *
     * @throws RuntimeException if the registry cannot answer now
     */
    boolean isRegistered(int schemaId, String topic, boolean isKey, SubjectNameStrategy strategy);

    /** Like {@link #isRegistered}, for the GUID in a record's header. */
    default boolean isGuidRegistered(UUID guid, String topic, boolean isKey, SubjectNameStrategy strategy) {
        return false;
    }
}
