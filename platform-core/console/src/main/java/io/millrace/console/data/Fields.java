package io.millrace.console.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.http.HttpError;
import io.millrace.caller.Json;
import java.util.List;
import java.util.Optional;

/** Validates request bodies. */
final class Fields {

    private Fields() {}

    /** @throws HttpError naming the first unknown field */
    static void rejectUnknown(JsonNode object, String... known) {
        for (var field : object.properties()) {
            if (!List.of(known).contains(field.getKey())) {
                throw new HttpError(
                        422, "unknown field " + field.getKey() + "; the fields are " + String.join(", ", known));
            }
        }
    }

    /** Returns empty if the field is missing or null. */
    static Optional<Integer> number(JsonNode object, String field, int max) {
        if (!object.hasNonNull(field)) {
            return Optional.empty();
        }
        long number = Json.number(object, field);
        if (number > max) {
            throw new HttpError(422, field + " must be at most " + max + ", not " + number);
        }
        return Optional.of((int) number);
    }
}
