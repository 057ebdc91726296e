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
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
        {'type':'string','enum':['a','b']}                   | {'type':'string'}
        {'type':'number','minimum':1,'multipleOf':1}         | {'type':'number','minimum':0,'multipleOf':0.5}
        {'properties':{'a':{}},'additionalProperties':false} | {'properties':{'a':{},'b':{'type':'string'}},'additionalProperties':false}
        {'additionalProperties':false}                       | {'properties':{'a':{'default':1}},'required':['a']}
        {'properties':{'a':{}}}                              | {'properties':{'a':{'default':1}},'required':['a']}
        {'patternProperties':{'^a':{'type':'integer'}}}      | {'properties':{'ab':{'type':'number'}}}
        {'properties':{'a':{'type':'null'}},'required':['a']}| {}
        {'type':'string'}                                    | {'oneOf':[{'type':'null'},{'type':'string'}]}
        {'oneOf':[{'properties':{'a':{}}}]}                  | {'oneOf':[{'properties':{'b':{}}},{'properties':{'a':{}}}]}
        {'anyOf':[{'type':'integer'},{'type':'number'}]}     | {'anyOf':[{'type':'number'},{'type':'integer'}]}
        {'items':{'$ref':'#'},'maxItems':2}                  | {'items':{'$ref':'#'}}
        {'items':[{}],'additionalItems':false}               | {'items':[{},{'type':'null'}]}
        {'not':{'type':'number'}}                            | {'not':{'type':'integer'}}
        """)
    void compatibleChanges(String writer, String reader) {
        assertThat(parse(reader).problemsReading(parse(writer), ROLES)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        {'type':'object'}                       | {'properties':{'a':{'type':'string'}}}   | property a: new restricts it, but old allows any value because its object is open
        {'properties':{'a':{}}}                 | {'properties':{'a':{}},'required':['a']} | property a: it is required in new but not in old
        {'properties':{'a':{}}}                 | {'additionalProperties':false}           | property a: old allows it, and new does not
        {'type':'object'}                       | {'additionalProperties':false}           | the top-level value: old allows additional properties
        {'items':{'properties':{'n':{'maximum':9}}}} | {'items':{'properties':{'n':{'maximum':5}}}} | property [].n: new requires maximum 5
        {'type':['array','null'],'maxItems':2}  | {'type':['null','array'],'maxItems':1}   | the top-level value: new requires maxItems 1
        {'type':['string','null']}              | {'type':['string','integer']}            | the top-level value: nothing in new corresponds to the type null in old
        {'anyOf':[{'const':1},{'const':2}]}     | {'oneOf':[{'const':1},{'const':2}]}      | the top-level value: it has the keyword oneOf in new and the keyword anyOf in old
        {'allOf':[{'minLength':1}]}             | {'allOf':[{'minLength':1},{'pattern':'a'}]} | the top-level value: new adds a keyword or a branch
        {'enum':['a','b']}                      | {'enum':['a']}                           | the top-level value: old allows the value
        {'enum':['a']}                          | {'type':'string'}                        | the top-level value: it has the type string in new and the keyword enum in old
        {'type':'number'}                       | {'type':'integer'}                       | the top-level value: it has the type integer in new
        {'multipleOf':2}                        | {'multipleOf':1.5}                       | the top-level value: new requires multipleOf 1.5
        {'items':[{}]}                          | {'items':[{},{'type':'null'}]}           | property [1]: old allows any value
        {'dependencies':{'a':['b']}}            | {'dependencies':{'a':['b','c']}}         | the top-level value: new requires dependencies
        """)
    void aProblemNamesThePropertyAndTheChange(String writer, String reader, String message) {
        assertThat(parse(reader).problemsReading(parse(writer), ROLES))
                .singleElement()
                .asString()
                .startsWith(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        'type':'string','enum':['a']          | 'anyOf':[{'type':'string','enum':['a']},{'type':'null'}] | false | true
        'properties':{'a':{}},'unevaluatedProperties':false | 'properties':{'b':{'type':'null'},'a':{}},'unevaluatedProperties':false | false | true
        'properties':{'a':{}}                 | 'properties':{'a':{'default':null}},'required':['a']     | true  | false
        'type':'array','prefixItems':[{}]     | 'type':'array','prefixItems':[{'type':'null'}]           | true  | false
        'type':'array'                        | 'contains':{'type':'null'}                               | true  | false
        """)
    void theDraftMatters(String writer, String reader, boolean inDraft7, boolean inDraft2020) {
        Predicate<Draft> isCompatible = draft -> {
            String schema = "{'$schema':'" + draft.metaSchema() + "',%s}";
            return parse(schema.formatted(reader))
                    .problemsReading(parse(schema.formatted(writer)), ROLES)
                    .isEmpty();
        };

        assertThat(isCompatible.test(Draft.V7)).isEqualTo(inDraft7);
        assertThat(isCompatible.test(Draft.V202012)).isEqualTo(inDraft2020);
    }

    @Test
    void aDefinitionIsComparedOnceHoweverManyPathsLeadToIt() {
        String levels = IntStream.range(0, 60)
                .mapToObj(i ->
                        "'d%d':{'anyOf':[{'items':{'$ref':'#/$defs/d%d'}},{'minItems':1,'items':{'$ref':'#/$defs/d%2$d'}}]},"
                                .formatted(i, i + 1))
                .collect(Collectors.joining());
        JsonSchema integers = parse("{'$ref':'#/$defs/d0','$defs':{" + levels + "'d60':{'type':'integer'}}}");
        JsonSchema numbers = parse(integers.text().replace("integer", "number"));

        assertThat(numbers.problemsReading(integers, ROLES)).isEmpty();
        assertThat(integers.problemsReading(numbers, ROLES))
                .singleElement()
                .asString()
                .contains("the type integer in new");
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

    /** The validator library is the judge. The schemas have only what the check compares fully. */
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
            JsonSchema writer = parseUnchecked(schema(structure, random, 2));
            JsonSchema reader = parseUnchecked(schema(structure, random, 2));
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
        Random random = new Random(mutations.nextInt(12) == 0 ? mutations.nextLong() : seed);
        Supplier<String> child = () -> schema(random.nextLong(), mutations, depth - 1);
        UnaryOperator<String> maybe = keyword -> mutations.nextInt(5) == 0 ? "" : "," + keyword;
        int size = random.nextInt(3) + (mutations.nextInt(6) == 0 ? 1 : 0);
        return switch (random.nextInt(depth == 0 ? 3 : 7)) {
            case 0 ->
                "{'type':" + pick(mutations, "'integer'", "'number'", "['number','null']")
                        + maybe.apply(pick(random, "'minimum':", "'exclusiveMaximum':") + size) + "}";
            case 1 -> "{'type':'string'" + maybe.apply(pick(random, "'minLength':", "'maxLength':") + size) + "}";
            case 2 -> "{'enum':[null" + maybe.apply("'a'") + maybe.apply("1.5") + "]}";
            case 3 ->
                "{'type':'array'" + maybe.apply("'items':" + child.get()) + maybe.apply("'maxItems':" + size) + "}";
            case 4 -> "{'anyOf':[" + child.get() + maybe.apply(child.get()) + "]}";
            default ->
                "{'type':'object','properties':{'a':" + child.get() + maybe.apply("'b':" + child.get()) + "}"
                        + maybe.apply("'required':['a']") + maybe.apply("'additionalProperties':false") + "}";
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
