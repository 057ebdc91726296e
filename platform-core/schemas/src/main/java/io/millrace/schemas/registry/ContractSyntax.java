package io.millrace.schemas.registry;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Checks the metadata and rules of a request. Each method throws a {@link RegistryException} that names the field. */
public final class ContractSyntax {

    /** What the value of a field must be. */
    private record Shape(String description, Predicate<JsonNode> test) {

        static Shape oneOf(String... names) {
            return new Shape("one of " + List.of(names), value -> List.of(names).contains(value.asText()));
        }

        Shape list() {
            return new Shape(
                    "a list, each item " + description,
                    value -> value.isArray() && value.valueStream().allMatch(test));
        }

        Shape map() {
            return new Shape(
                    "an object, each value " + description,
                    value -> value.isObject() && value.valueStream().allMatch(test));
        }
    }

    private static final Shape TEXT = new Shape("a string", value -> value.isValueNode() && !value.isNull());
    private static final Shape RULES = new Shape("an object", JsonNode::isObject).list();
    private static final Map<String, Shape> METADATA =
            Map.of("tags", TEXT.list().map(), "properties", TEXT.map(), "sensitive", TEXT.list());
    private static final Map<String, Shape> RULE_SET = Map.of(
            "migrationRules", RULES,
            "domainRules", RULES,
            "encodingRules", RULES,
            "enableAt", Shape.oneOf("ALL", "CLIENT", "GATEWAY", "SERVER", "NONE"));
    private static final Map<String, Shape> RULE = Map.of(
            "kind", Shape.oneOf("TRANSFORM", "CONDITION"),
            "tags", TEXT.list(),
            "params", TEXT.map(),
            "disabled", new Shape("true or false", JsonNode::isBoolean));
    private static final Pattern RULE_NAME = Pattern.compile("[\\p{L}_][\\p{L}\\p{Nd}_-]{0,255}");

    private ContractSyntax() {}

    public static void checkMetadata(String field, JsonNode metadata) {
        checkMembers(field, metadata, METADATA);
    }

    public static void checkRuleSet(String field, JsonNode ruleSet) {
        checkMembers(field, ruleSet, RULE_SET);
        Set<String> names = new HashSet<>();
        for (String list : Contract.RULE_LISTS) {
            String path = field + "." + list;
            boolean isMigration = list.equals("migrationRules");
            Map<String, Shape> members = new HashMap<>(RULE);
            members.put(
                    "mode",
                    isMigration
                            ? Shape.oneOf("UPGRADE", "DOWNGRADE", "UPDOWN")
                            : Shape.oneOf("WRITE", "READ", "WRITEREAD"));
            Contract.RULE_MEMBERS.forEach(name -> members.putIfAbsent(name, TEXT));
            for (JsonNode rule : ruleSet.path(list)) {
                checkMembers(path, rule, members);
                String name = rule.path("name").asText("");
                if (!RULE_NAME.matcher(name).matches() || !names.add(name)) {
                    throw invalid(
                            path + ".name",
                            "must be unique and have only letters, digits, _ and -, not '" + name + "'");
                }
                if (!rule.hasNonNull("type") || (isMigration && !rule.hasNonNull("mode"))) {
                    throw invalid(path, "needs a " + (rule.hasNonNull("type") ? "mode" : "type") + " for rule " + name);
                }
            }
        }
    }

    private static void checkMembers(String field, JsonNode object, Map<String, Shape> members) {
        if (!object.isObject() && !object.isNull() && !object.isMissingNode()) {
            throw invalid(field, "must be an object");
        }
        object.forEachEntry((name, value) -> {
            Shape shape = members.get(name);
            if (value.isNull() || (value.isContainerNode() && value.isEmpty())) {
                return;
            }
            if (shape == null) {
                throw invalid(
                        field + "." + name, "is not supported; the fields are " + new TreeSet<>(members.keySet()));
            }
            if (!shape.test().test(value)) {
                throw invalid(field + "." + name, "must be " + shape.description());
            }
        });
    }

    private static RegistryException invalid(String field, String problem) {
        return new RegistryException(ErrorCode.INVALID_REQUEST, "the field " + field + " " + problem);
    }
}
