package io.millrace.schemas.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.schema.JsonStyle;
import io.millrace.schemas.format.InvalidDataException;
import io.millrace.schemas.format.InvalidSchemaException;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.format.Roles;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class JsonSchemaTest {

    private static final Roles ROLES = new Roles("new", "old");
    private static final List<String> SCALARS =
            List.of("null", "true", "0", "1", "2", "4", "1.5", "''", "'a'", "'ab'", "'bcd'");

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        {'type':'integer'}                                   | {'type':['number','null']}
        {'enum':['a','b']}                                   | {'type':'string','maxLength':1}
        {'type':'integer','exclusiveMinimum':0}              | {'minimum':0,'multipleOf':0.5}
        {'properties':{'a':{}},'additionalProperties':false} | {'properties':{'a':{},'b':{'type':'string'}},'additionalProperties':false}
        {'properties':{'a':{'type':'null'}},'required':['a']}| {}
        {'type':'string'}                                    | {'oneOf':[{'type':'null'},{'type':'string'}]}
        {'items':{'$ref':'#'},'maxItems':2}                  | {'items':{'$ref':'#'}}
        {'type':'object','required':['k'],'properties':{'k':{'const':1}}} | {'oneOf':[{'properties':{'k':{'const':1}}},{'properties':{'k':{'const':2}}}]}
        """)
    void aWiderSchemaIsCompatible(String writer, String reader) {
        assertThat(parse(reader).problemsReading(parse(writer), ROLES)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        {'type':'object'}                       | {'properties':{'a':{'type':'string'}}}   | property a: new restricts it, but old allows any value because its object is open
        {'type':'object'}                       | {'required':['a']}                       | property a: it is required in new but not in old
        {'properties':{'a':{}}}                 | {'additionalProperties':false}           | property a: old allows it, and new does not
        {'items':{'properties':{'n':{'maximum':9}}}} | {'items':{'properties':{'n':{'maximum':5}}}} | property [].n: new requires maximum 5
        {'enum':['a','b']}                      | {'enum':['a']}                           | the top-level value: old allows the value
        {'type':'integer'}                      | {'oneOf':[{'type':'integer'},{'minimum':0}]} | the top-level value: a value of old may match several branches
        """)
    void aProblemNamesThePropertyAndTheChange(String writer, String reader, String message) {
        assertThat(parse(reader).problemsReading(parse(writer), ROLES))
                .singleElement()
                .asString()
                .startsWith(message);
    }

    @Test
    void aChangeInAReferencedSchemaCounts() {
        String text = "{\"$id\":\"https://example.org/order\",\"items\":{\"$ref\":\"money.json#/$defs/amount\"}}";
        JsonSchema integers =
                JsonSchema.parse(text, Map.of("money.json", "{\"$defs\":{\"amount\":{\"type\":\"integer\"}}}"), true);
        JsonSchema numbers =
                JsonSchema.parse(text, Map.of("money.json", "{\"$defs\":{\"amount\":{\"type\":\"number\"}}}"), true);

        assertThat(numbers.problemsReading(integers, ROLES)).isEmpty();
        assertThat(integers.problemsReading(numbers, ROLES)).isNotEmpty();
        assertThat(accepts(numbers, json("[1.5]"))).isTrue();
        assertThat(accepts(integers, json("[1.5]"))).isFalse();
    }

    @Test
    void aFileIsNeverLoaded(@TempDir Path directory) throws IOException {
        String text = "{\"$ref\":\""
                + Files.writeString(directory.resolve("any.json"), "{}").toUri() + "\"}";

        assertThatThrownBy(() -> JsonSchema.parse(text, Map.of(), true))
                .isInstanceOf(InvalidSchemaException.class)
                .hasMessageContaining("URLs are never fetched");
        assertThat(accepts(JsonSchema.parse(text, Map.of(), false), json("1"))).isFalse();
    }

    @ParameterizedTest
    @EnumSource(Draft.class)
    void everyDraftHasItsMetaSchema(Draft draft) {
        String schema = "{'$schema':'" + draft.metaSchema() + "','type':'%s'}";

        assertThat(accepts(parse(schema.formatted("string")), json("'a'"))).isTrue();
        assertThatThrownBy(() -> parse(schema.formatted("text")))
                .isInstanceOf(InvalidSchemaException.class)
                .hasMessageContaining("/type");
    }

    @Test
    void backtrackingIsBounded() {
        assertThatThrownBy(() ->
                        parse("{'pattern':'(.*a){30}b'}").encode(json("'" + "a".repeat(80) + "'"), JsonStyle.READABLE))
                .hasMessageContaining("backtracks too much");
    }

    /** The validator library is the judge. */
    @Test
    @Tag(Suite.SEEDED)
    void compatibleMeansThatEveryOldValueIsValid() {
        Random random = new Random(Seed.get());
        List<JsonNode> values = Stream.concat(
                        SCALARS.stream(),
                        Stream.generate(() -> value(random, 2)).limit(50))
                .distinct()
                .map(JsonSchemaTest::json)
                .toList();
        int compatible = 0;
        for (int i = 0; i < Seed.count(600); i++) {
            long structure = random.nextLong();
            String draft =
                    "{'$schema':'" + (structure % 2 == 0 ? Draft.V7 : Draft.V202012).metaSchema() + "','allOf':[%s]}";
            JsonSchema writer = parseUnchecked(draft.formatted(schema(structure, random, 2)));
            JsonSchema reader = parseUnchecked(draft.formatted(schema(structure, random, 2)));
            assertThat(parseUnchecked(writer.text()).problemsReading(writer, ROLES))
                    .isEmpty();
            if (!reader.text().equals(writer.text())
                    && reader.problemsReading(writer, ROLES).isEmpty()) {
                compatible++;
                assertThat(values)
                        .as("%s reads %s", reader.text(), writer.text())
                        .noneMatch(value -> writer.validator().accepts(value)
                                && !reader.validator().accepts(value));
            }
        }
        assertThat(compatible).isPositive();
    }

    /** Schemas with the same seed differ only by a few mutations. */
    private static String schema(long seed, Random mutations, int depth) {
        Random structure = new Random(seed);
        Map<String, String> keywords = new TreeMap<>();
        for (int i = structure.nextInt(4); i >= 0; i--) {
            long keywordSeed = structure.nextLong();
            int mutation = mutations.nextInt(16);
            if (mutation > 0) {
                String keyword =
                        keyword(new Random(mutation == 1 ? mutations.nextLong() : keywordSeed), mutations, depth);
                keywords.put(keyword.substring(0, keyword.indexOf(':')), keyword);
            }
        }
        return "{" + String.join(",", keywords.values()) + "}";
    }

    private static String keyword(Random random, Random mutations, int depth) {
        Supplier<String> child = () -> schema(random.nextLong(), mutations, depth - 1);
        int size = random.nextInt(3) + (mutations.nextInt(6) == 0 ? 1 : 0);
        return switch (random.nextInt(depth == 0 ? 9 : 20)) {
            case 0, 1 ->
                "'type':"
                        + pick(random, "'integer'", "'number'", "'string'", "'object'", "'array'", "['object','null']");
            case 2 ->
                "'enum':[" + pick(random, "0", "'a'", "null") + ","
                        + pick(random, "1", "1.5", "'ab'", "true", "{}", "[1]") + "]";
            case 3 -> pick(random, "'minimum':", "'maximum':", "'exclusiveMinimum':", "'exclusiveMaximum':") + size;
            case 4 ->
                pick(
                                random,
                                "'minLength':",
                                "'maxLength':",
                                "'minItems':",
                                "'maxItems':",
                                "'minProperties':",
                                "'maxProperties':")
                        + size;
            case 5 -> pick(random, "'pattern':'^a'", "'multipleOf':2", "'uniqueItems':true", "'const':1");
            case 6 -> "'required':" + pick(random, "['a']", "['b']", "['a','b']");
            case 7 -> pick(random, "'additionalProperties':false", "'unevaluatedProperties':false");
            case 8 ->
                pick(
                        random,
                        "'dependencies':{'a':['b']}",
                        "'dependentRequired':{'a':['b']}",
                        "'propertyNames':{'maxLength':1}");
            case 9, 10, 11 ->
                "'properties':{'" + pick(random, "a", "b") + "':" + child.get() + ",'ab':" + child.get() + "}";
            case 12 -> "'patternProperties':{'^a':" + child.get() + "}";
            case 13, 14 -> pick(random, "'additionalProperties':", "'items':", "'contains':", "'not':") + child.get();
            case 15 -> pick(random, "'prefixItems':[" + child.get() + "]", "'items':{'$ref':'#'}");
            case 16 -> "'if':" + child.get() + ",'then':" + child.get() + ",'else':" + child.get();
            default -> pick(random, "'anyOf':[", "'oneOf':[", "'allOf':[") + child.get() + "," + child.get() + "]";
        };
    }

    private static String value(Random random, int depth) {
        return switch (random.nextInt(depth == 0 ? 1 : 4)) {
            case 0 -> SCALARS.get(random.nextInt(SCALARS.size()));
            case 1 ->
                Stream.generate(() -> value(random, depth - 1))
                        .limit(random.nextInt(4))
                        .collect(Collectors.joining(",", "[", "]"));
            default ->
                Stream.of("a", "b", "ab", "ac", "c")
                        .filter(_ -> random.nextInt(3) == 0)
                        .map(name -> "'" + name + "':" + value(random, depth - 1))
                        .collect(Collectors.joining(",", "{", "}"));
        };
    }

    private static String pick(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static boolean accepts(JsonSchema schema, JsonNode value) {
        try {
            schema.encode(value, JsonStyle.READABLE);
            return true;
        } catch (InvalidDataException _) {
            return false;
        }
    }

    private static JsonSchema parse(String text) {
        return JsonSchema.parse(text.replace('\'', '"'), Map.of(), true);
    }

    private static JsonSchema parseUnchecked(String text) {
        return JsonSchema.parse(text.replace('\'', '"'), Map.of(), false);
    }

    private static JsonNode json(String text) {
        return Json.parse(text.replace('\'', '"'));
    }
}
