package io.millrace.schemas.registry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schemas.format.Json;

/**
 * The settings of the registry or of a subject. A null component is inherited.
 *
 * @param normalize whether schemas are compared as with the parameter {@code normalize=true}
 */
public record Config(CompatibilityLevel compatibility, Boolean normalize) {

    static final Config DEFAULT = new Config(CompatibilityLevel.BACKWARD, null);

    /** @param levelMember the name of the level's member, which differs between requests and responses */
    public ObjectNode toJson(String levelMember) {
        ObjectNode json = Json.object();
        if (compatibility != null) {
            json.put(levelMember, compatibility.name());
        }
        return normalize == null ? json : json.put("normalize", normalize);
    }

    /** @param fallback null for none */
    Config orElse(Config fallback) {
        return fallback == null
                ? this
                : new Config(
                        compatibility == null ? fallback.compatibility : compatibility,
                        normalize == null ? fallback.normalize : normalize);
    }
}
