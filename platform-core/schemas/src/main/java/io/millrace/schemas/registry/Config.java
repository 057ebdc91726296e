package io.millrace.schemas.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schemas.format.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The settings of a subject or a context.
 *
 * @param json an object with Confluent's members, as text because that is smaller than a tree
 */
public record Config(String json) {

    public static final String LEVEL = "compatibilityLevel";

    static final Config DEFAULT = new Config(
            Json.object().put(LEVEL, CompatibilityLevel.BACKWARD.name()).toString());

    private static final List<String> TEXTS = List.of("compatibilityGroup", "alias", "aliasForDeks");
    private static final List<String> METADATA = List.of("defaultMetadata", "overrideMetadata");
    private static final List<String> RULE_SETS = List.of("defaultRuleSet", "overrideRuleSet");
    /** The settings of which only one value is supported. */
    private static final Map<String, String> FIXED = new TreeMap<>(Map.of(
            "compatibilityPolicy",
            "STRICT",
            "validateFields",
            "false",
            "validateNewSchemas",
            "true",
            "validateRules",
            "false"));
    /** A scope that has a configuration inherits only these, and so no metadata and no rules. */
    private static final List<String> INHERITED = Stream.concat(
                    Stream.of(LEVEL, "normalize", "compatibilityGroup"), FIXED.keySet().stream())
            .toList();

    public static final List<String> MEMBERS = Stream.of(INHERITED, TEXTS, METADATA, RULE_SETS)
            .flatMap(List::stream)
            .distinct()
            .toList();

    /** @throws IllegalArgumentException if the level is unknown */
    public static Config fromJson(JsonNode value) {
        ObjectNode json = Json.object();
        MEMBERS.stream()
                .filter(name -> value.hasNonNull(name)
                        && !(value.get(name).isContainerNode()
                                && value.get(name).isEmpty()))
                .forEach(name -> json.set(name, value.get(name)));
        if (json.has(LEVEL)) {
            json.put(LEVEL, CompatibilityLevel.valueOf(json.get(LEVEL).asText()).name());
        }
        return new Config(json.toString());
    }

    public ObjectNode toJson() {
        return (ObjectNode) Json.parse(json);
    }

    /** @throws RegistryException naming a member that is malformed or not supported */
    public void check() {
        JsonNode members = toJson();
        if (members.has("normalize") && !members.get("normalize").isBoolean()) {
            throw new RegistryException(ErrorCode.INVALID_REQUEST, "the field normalize must be true or false");
        }
        for (String name : TEXTS) {
            if (members.has(name) && !members.get(name).isTextual()) {
                throw new RegistryException(ErrorCode.INVALID_REQUEST, "the field " + name + " must be a string");
            }
        }
        METADATA.forEach(name -> ContractSyntax.checkMetadata(name, members.path(name)));
        RULE_SETS.forEach(name -> ContractSyntax.checkRuleSet(name, members.path(name)));
        requireSupported();
    }

    /** @throws RegistryException naming a setting of another registry that this one cannot honor */
    void requireSupported() {
        JsonNode members = toJson();
        FIXED.forEach((name, supported) -> {
            String value = members.path(name).asText(supported);
            if (!value.equalsIgnoreCase(supported)) {
                throw new RegistryException(
                        ErrorCode.INVALID_REQUEST,
                        "the setting " + name + "=" + value + " is not supported; set it to " + supported
                                + " with PUT /config");
            }
        });
    }

    /** Only for an {@linkplain RegistryState#effectiveConfig effective} configuration, which always has one. */
    public CompatibilityLevel compatibility() {
        return CompatibilityLevel.valueOf(toJson().path(LEVEL).asText());
    }

    /** Whether schemas are compared as with the parameter {@code normalize=true}. */
    boolean normalizes() {
        return toJson().path("normalize").asBoolean();
    }

    /** Returns a member that is a string; empty if that is empty. */
    Optional<String> text(String name) {
        return Optional.of(toJson().path(name).asText()).filter(text -> !text.isEmpty());
    }

    /** Puts a schema's metadata and rules between the defaults and the overrides. */
    Contract applyTo(Contract contract) {
        JsonNode members = toJson();
        return Contract.of(members.path("defaultMetadata"), members.path("defaultRuleSet"))
                .overriddenBy(contract)
                .overriddenBy(Contract.of(members.path("overrideMetadata"), members.path("overrideRuleSet")));
    }

    Config inheriting(Config parent) {
        return fromJson(parent.toJson().retain(INHERITED).setAll(toJson()));
    }
}
