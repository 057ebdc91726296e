package io.millrace.schemas.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schemas.format.Json;
import java.util.Map;

/**
 * One version of a subject.
 *
 * @param deleted whether it is soft-deleted: hidden from its subject, but still readable by id
 * @param extensions members that another registry stored and this one only passes on, such as {@code ruleSet}
 */
public record SubjectVersion(
        String subject, int version, int id, SchemaSource source, boolean deleted, Map<String, JsonNode> extensions) {

    /** Returns the members that the REST API and the log share. */
    public ObjectNode toJson() {
        ObjectNode json =
                Json.object().put("subject", subject).put("version", version).put("id", id);
        json.setAll(source.toJson());
        return json.setAll(extensions);
    }

    SubjectVersion softDeleted() {
        return new SubjectVersion(subject, version, id, source, true, extensions);
    }
}
