package io.millrace.schemas;

import io.millrace.api.broker.SchemaIdValidator;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.RegistryState;
import io.millrace.schemas.registry.SchemaParser;
import io.millrace.schemas.registry.SubjectVersion;
import io.millrace.schemas.store.RegistryStore;
import java.time.Duration;
import java.util.List;

/** Answers the broker's questions about schema ids. An id is rejected only after the log was read to its end. */
record SubjectValidator(RegistryStore store, SchemaParser parser) implements SchemaIdValidator {

    /** The producer's connection serves no other request meanwhile. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    @Override
    public boolean isRegistered(int schemaId, String topic, boolean isKey, SubjectNameStrategy strategy) {
        return store.findWithin(
                        TIMEOUT,
                        state -> state.versionsWithId(schemaId).stream()
                                .filter(version -> switch (strategy) {
                                    case TOPIC_NAME -> version.subject().equals(topic + (isKey ? "-key" : "-value"));
                                    case RECORD_NAME -> isNamedAfterRecord(state, version, "");
                                    case TOPIC_RECORD_NAME -> isNamedAfterRecord(state, version, topic + "-");
                                })
                                .findAny())
                .isPresent();
    }

    private boolean isNamedAfterRecord(RegistryState state, SubjectVersion version, String prefix) {
        return version.subject().startsWith(prefix)
                && recordNames(state, version).contains(version.subject().substring(prefix.length()));
    }

    private List<String> recordNames(RegistryState state, SubjectVersion version) {
        try {
            return parser.parseStored(state, version.source()).recordNames();
        } catch (RegistryException _) {
            // An invalid version from another registry will stay invalid, so a retry would not help.
            return List.of();
        }
    }
}
