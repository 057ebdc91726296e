package io.millrace.schemas;

import io.millrace.api.broker.SchemaIdValidator;
import io.millrace.api.schema.SchemaId;
import io.millrace.schemas.registry.QualifiedSubject;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.RegistryState;
import io.millrace.schemas.registry.SchemaParser;
import io.millrace.schemas.registry.SubjectVersion;
import io.millrace.schemas.store.RegistryStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Answers the broker's questions about schema ids. An id is rejected only after the log was read to its end. */
record SubjectValidator(RegistryStore store, SchemaParser parser) implements SchemaIdValidator {

    /** The producer's connection serves no other request meanwhile. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    @Override
    public boolean isRegistered(int schemaId, String topic, boolean isKey, SubjectNameStrategy strategy) {
        return isRegistered(SchemaId.of(schemaId), topic, isKey, strategy);
    }

    @Override
    public boolean isGuidRegistered(UUID guid, String topic, boolean isKey, SubjectNameStrategy strategy) {
        return isRegistered(SchemaId.of(guid), topic, isKey, strategy);
    }

    private boolean isRegistered(SchemaId id, String topic, boolean isKey, SubjectNameStrategy strategy) {
        String topicSubject = topic + (isKey ? "-key" : "-value");
        return store.findWithin(
                        TIMEOUT,
                        state -> state.versionsWith(id).stream()
                                .filter(version -> switch (strategy) {
                                    case TOPIC_NAME -> version.subject().equals(state.locate(topicSubject));
                                    case RECORD_NAME -> isNamedAfterRecord(state, version, "", topicSubject);
                                    case TOPIC_RECORD_NAME ->
                                        isNamedAfterRecord(state, version, topic + "-", topicSubject);
                                })
                                .findAny())
                .isPresent();
    }

    /** An alias of the topic's own subject selects the context, as it does for reading. */
    private boolean isNamedAfterRecord(
            RegistryState state, SubjectVersion version, String prefix, String topicSubject) {
        Optional<String> context = state.alias(topicSubject, "alias")
                .map(alias -> QualifiedSubject.parse(alias).context());
        return recordNames(state, version).stream()
                .map(name -> context.map(chosen -> state.target(chosen + prefix + name))
                        .orElseGet(() -> state.locate(prefix + name)))
                .anyMatch(version.subject()::equals);
    }

    private List<String> recordNames(RegistryState state, SubjectVersion version) {
        try {
            return parser.parseStored(state, version.resolvedSource()).recordNames();
        } catch (RegistryException _) {
            // An invalid version from another registry will stay invalid, so a retry would not help.
            return List.of();
        }
    }
}
