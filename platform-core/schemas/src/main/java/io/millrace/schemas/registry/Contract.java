package io.millrace.schemas.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.schemas.format.Json;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The {@code metadata} and {@code ruleSet} of a schema. Serializers run the rules; the registry stores them. Each part
 * is canonical JSON text, which is smaller than a tree and makes equal parts equal. A null part is inherited, and
 * {@code {}} is not.
 */
public record Contract(String metadata, String ruleSet) {

    public static final Contract NONE = new Contract(null, null);

    static final List<String> RULE_LISTS = List.of("migrationRules", "domainRules", "encodingRules");
    /** In the order in which they enter a GUID. */
    static final List<String> RULE_MEMBERS =
            List.of("name", "doc", "kind", "mode", "type", "tags", "params", "expr", "onSuccess", "onFailure");

    private static final String VERSION = "confluent:version";
    private static final String EMPTY = "{}";

    /** Reads the two members of an object. Accepts whatever another registry has stored; see {@link ContractSyntax}. */
    public static Contract fromJson(JsonNode json) {
        return of(json.path("metadata"), json.path("ruleSet"));
    }

    static Contract of(JsonNode metadata, JsonNode ruleSet) {
        return new Contract(
                metadata.isObject() ? canonical(metadata).toString() : null,
                ruleSet.isObject() ? canonical(ruleSet).toString() : null);
    }

    /** Sorts maps and sets, omits what is empty, and fills in the defaults of rules. */
    private static ObjectNode canonical(JsonNode object) {
        Map<String, JsonNode> members = new TreeMap<>();
        object.forEachEntry((name, value) -> {
            boolean isAbsent = value.isNull() || (value.isContainerNode() && value.isEmpty());
            if (!isAbsent && !(name.equals("disabled") && !value.asBoolean())) {
                members.put(name, RULE_LISTS.contains(name) ? canonicalRules(value) : sorted(value));
            }
        });
        return Json.object().setAll(members);
    }

    private static JsonNode canonicalRules(JsonNode rules) {
        ArrayNode result = Json.array();
        for (JsonNode rule : rules) {
            ObjectNode complete = Json.object().put("kind", "TRANSFORM").put("mode", "WRITEREAD");
            result.add(canonical(complete.setAll(canonical(rule))));
        }
        return result;
    }

    private static JsonNode sorted(JsonNode value) {
        if (value.isArray()) {
            ArrayNode set = Json.array();
            value.valueStream().map(JsonNode::asText).sorted().distinct().forEach(set::add);
            return set;
        }
        Map<String, JsonNode> map = new TreeMap<>();
        value.forEachEntry(
                (name, item) -> map.put(name, item.isContainerNode() ? sorted(item) : TextNode.valueOf(item.asText())));
        return value.isObject() ? Json.object().setAll(map) : value;
    }

    ObjectNode toJson() {
        ObjectNode json = Json.object();
        if (metadata != null) {
            json.set("metadata", tree(metadata));
        }
        return ruleSet == null ? json : json.set("ruleSet", tree(ruleSet));
    }

    private static ObjectNode tree(String part) {
        return part == null ? Json.object() : (ObjectNode) Json.parse(part);
    }

    /** Returns a property of the metadata. */
    public Optional<String> property(String name) {
        return Optional.ofNullable(tree(metadata).path("properties").path(name).textValue());
    }

    /** Takes each missing part from the previous version. An empty part counts only if it ends an inheritance. */
    Contract inheriting(Contract previous) {
        return new Contract(inherit(metadata, previous.metadata), inherit(ruleSet, previous.ruleSet));
    }

    private static String inherit(String own, String previous) {
        return own == null || (own.equals(EMPTY) && previous == null) ? previous : own;
    }

    /** Adds the other's tags, properties and rules, which replace those of the same name. */
    Contract overriddenBy(Contract other) {
        ObjectNode mergedMetadata = tree(metadata);
        tree(other.metadata).forEachEntry((name, value) -> {
            switch (mergedMetadata.path(name)) {
                case ObjectNode map when value instanceof ObjectNode more -> map.setAll(more);
                case ArrayNode set when value instanceof ArrayNode more -> set.addAll(more);
                default -> mergedMetadata.set(name, value);
            }
        });
        ObjectNode mergedRules = tree(ruleSet);
        tree(other.ruleSet).forEachEntry((name, value) -> {
            if (value instanceof ArrayNode rules && mergedRules.path(name) instanceof ArrayNode earlier) {
                Set<JsonNode> names =
                        rules.valueStream().map(rule -> rule.path("name")).collect(Collectors.toSet());
                earlier.removeIf(rule -> names.contains(rule.path("name"))).addAll(rules);
            } else {
                mergedRules.set(name, value);
            }
        });
        return new Contract(
                metadata == null && other.metadata == null
                        ? null
                        : canonical(mergedMetadata).toString(),
                ruleSet == null && other.ruleSet == null
                        ? null
                        : canonical(mergedRules).toString());
    }

    /** Returns the version number that the metadata names, which gives an otherwise equal schema its own id. */
    Optional<String> version() {
        return property(VERSION);
    }

    Contract withVersion(int version) {
        ObjectNode json = Json.object();
        json.putObject("properties").put(VERSION, Integer.toString(version));
        return overriddenBy(new Contract(json.toString(), null));
    }

    /** For comparisons. The metadata of the result is not null. */
    Contract withoutVersion() {
        ObjectNode json = tree(metadata);
        if (json.path("properties") instanceof ObjectNode properties) {
            properties.remove(VERSION);
        }
        return new Contract(canonical(json).toString(), ruleSet);
    }

    public boolean hasRuleOfType(String type) {
        return tree(ruleSet)
                .valueStream()
                .flatMap(JsonNode::valueStream)
                .anyMatch(rule -> rule.path("type").asText().equals(type));
    }

    /** Names a rule that a serializer would run. */
    public Optional<String> ruleOnWrite() {
        return activeRule("domainRules", "WRITE").or(() -> activeRule("encodingRules", "WRITE"));
    }

    /** Names a rule that a deserializer would run. */
    public Optional<String> ruleOnRead() {
        return activeRule("domainRules", "READ").or(this::payloadRuleOnRead);
    }

    /** Names a rule without which the bytes of a record are not in the schema's format. */
    public Optional<String> payloadRuleOnRead() {
        return activeRule("encodingRules", "READ");
    }

    private Optional<String> activeRule(String list, String mode) {
        JsonNode rules = tree(ruleSet);
        boolean isForClients =
                Set.of("ALL", "CLIENT").contains(rules.path("enableAt").asText("ALL"));
        return rules.path(list)
                .valueStream()
                .filter(rule -> isForClients
                        && !rule.has("disabled")
                        && rule.path("mode").asText().contains(mode))
                .map(rule -> "the " + rule.path("type").asText() + " rule "
                        + rule.path("name").asText())
                .findFirst();
    }

    /** Feeds the parts to a digest as Confluent's client does for a GUID. */
    void addTo(MessageDigest digest) {
        if (metadata != null) {
            digest.update((byte) 1);
            JsonNode json = tree(metadata);
            Stream.of("tags", "properties", "sensitive").forEach(name -> addTexts(digest, json.path(name)));
        }
        if (ruleSet != null) {
            digest.update((byte) 1);
            JsonNode json = tree(ruleSet);
            for (String list : RULE_LISTS) {
                for (JsonNode rule : json.path(list)) {
                    RULE_MEMBERS.forEach(name -> addTexts(digest, rule.path(name)));
                    if (rule.has("disabled")) {
                        digest.update((byte) 1);
                    }
                }
            }
            addTexts(digest, json.path("enableAt"));
        }
    }

    private static void addTexts(MessageDigest digest, JsonNode value) {
        if (value.isObject()) {
            value.forEachEntry((name, item) -> {
                digest.update(name.getBytes(UTF_8));
                addTexts(digest, item);
            });
        } else if (value.isArray()) {
            value.forEach(item -> addTexts(digest, item));
        } else {
            digest.update(value.asText().getBytes(UTF_8));
        }
    }
}
