package io.millrace.broker;

import io.millrace.api.broker.SchemaIdValidator;
import java.util.Optional;
import java.util.UUID;
import org.osgi.framework.BundleContext;

/** Looks up the schema registry's service for each question, because its bundle starts after this one. */
record RegistryValidator(BundleContext context) implements SchemaIdValidator {

    @Override
    public boolean isRegistered(int schemaId, String topic, boolean isKey, SubjectNameStrategy strategy) {
        return registry().isRegistered(schemaId, topic, isKey, strategy);
    }

    @Override
    public boolean isGuidRegistered(UUID guid, String topic, boolean isKey, SubjectNameStrategy strategy) {
        return registry().isGuidRegistered(guid, topic, isKey, strategy);
    }

    private SchemaIdValidator registry() {
        return Optional.ofNullable(context.getServiceReference(SchemaIdValidator.class))
                .map(context::getService)
                .orElseThrow(() -> new IllegalStateException("it is not running"));
    }
}
