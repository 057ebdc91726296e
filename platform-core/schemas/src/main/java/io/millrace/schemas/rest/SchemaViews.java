package io.millrace.schemas.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.millrace.schemas.registry.QualifiedSubject;
import io.millrace.schemas.registry.RegistryState;
import io.millrace.schemas.registry.SchemaParser;
import io.millrace.schemas.registry.SubjectVersion;
import java.util.List;

/** Renders a version with its schema in the {@code format} that the request names. */
record SchemaViews(SchemaParser parser) {

    ObjectNode version(RegistryState state, SubjectVersion version, Request request) {
        ObjectNode json = version.toJson().put("schema", text(state, version, request));
        json.put("guid", version.guid().toString()).remove(SubjectVersion.MD5);
        return version.deleted() ? json.put("deleted", true) : json;
    }

    /** Qualifies the references, because the client may not know the schema's context. */
    ObjectNode withoutSubject(RegistryState state, SubjectVersion version, Request request) {
        ObjectNode json = version(state, version, request).remove(List.of("subject", "version", "id", "deleted"));
        if (!version.context().isEmpty()) {
            for (JsonNode reference : json.path("references")) {
                String subject = reference.get("subject").asText();
                ((ObjectNode) reference)
                        .put("subject", QualifiedSubject.isQualified(subject) ? subject : version.context() + subject);
            }
        }
        return json;
    }

    /** Returns a response body that is the schema itself. */
    JsonNode bare(RegistryState state, SubjectVersion version, Request request) {
        return JsonNodeFactory.instance.rawValueNode(new RawValue(text(state, version, request)));
    }

    private String text(RegistryState state, SubjectVersion version, Request request) {
        return request.format()
                .map(format ->
                        parser.parseStored(state, version.resolvedSource()).text(format))
                .orElse(version.source().text());
    }
}
