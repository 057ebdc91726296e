package io.millrace.schemas.registry;

import static io.millrace.schemas.format.SchemaType.AVRO;
import static io.millrace.schemas.format.SchemaType.PROTOBUF;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.schema.JsonStyle;
import io.millrace.schemas.format.ParsedSchema;
import io.millrace.schemas.format.SchemaType;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When two texts are one schema. Single quotes stand for double quotes. */
class EquivalentSchemasTest {

    /** The weakest condition under which the second text gets the id of the first. */
    enum Equal {
        ALWAYS,
        IN_THE_SUBJECT,
        NORMALIZED,
        NEVER
    }

    private static final String HEADER = """
        syntax = 'proto2'; package shop; import 'confluent/meta.proto'; import 'google/protobuf/descriptor.proto';
        extend google.protobuf.FieldOptions { optional confluent.Meta own = 5000; repeated double limit = 5001; }
        """;
    private static final String WITH_MAP =
            "message M { map<string, string> tags = 1; message Line { optional int32 n = 1; } }";
    private static final String WITH_ENTRY = """
        message M {
          repeated TagsEntry tags = 1;
          message TagsEntry { option map_entry = true; optional string key = 1; optional string value = 2; }
          message Line { optional int32 n = 1; }
        }
        """;

    private final SchemaParser parser = new SchemaParser();
    private final Registrar registrar = new Registrar(parser);
    private RegistryState state = new RegistryState();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        ALWAYS         | message M { optional M a = 1; }           | message M{/* next */optional .shop.M a=0x1;}
        ALWAYS         | enum E { A = 0; reserved 2 to max; }      | enum E { A = 0; reserved 2 to 2147483647; }
        IN_THE_SUBJECT | message M { reserved 1, 2, 'a', 'b'; }    | message M { reserved 2, 1, 'b', 'a'; }
        IN_THE_SUBJECT | message M { map<int32, M> a = 1; map<int32, M> b = 2; } | message M { map<int32, M> b = 2; map<int32, M> a = 1; }
        IN_THE_SUBJECT | message M { oneof x { M a = 1; } oneof y { M b = 2; } } | message M { oneof y { M b = 2; } oneof x { M a = 1; } }
        NORMALIZED     | enum E { A = 0; B = 1; }                  | enum E { B = 1; A = 0; }
        NEVER          | message M {} message N {}                 | message N {} message M {}
        NEVER          | message M { oneof x { M a = 1; } }        | message M { oneof x { option (any) = true; M a = 1; } }
        """)
    void protobufFiles(Equal expected, String first, String second) {
        assertThat(compare(PROTOBUF, HEADER + first, HEADER + second)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        ALWAYS | (confluent.field_meta).tags = 'a'           | (confluent.field_meta) = { tags: ['a'] }
        ALWAYS | (own).tags = 'a', (own).doc = 'b', (own).tags = 'c' | (shop.own) = { doc: 'b' tags: ['a', 'c'] }
        ALWAYS | (own) = { params {key: 'a'} params {key: 'b'} }     | (own).params = {key: 'b'}, (own).params = {key: 'a'}
        ALWAYS | (limit) = 0x10, (limit) = 1.50, default = 1e2       | default = 100, (.shop.limit) = 16, (limit) = 15e-1
        ALWAYS | (undeclared).a = X                          | (undeclared) = { a: X }
        NEVER  | (undeclared).a = X                          | (undeclared).a = 'X'
        NEVER  | (own).tags = 'a', (own).tags = 'b'          | (own).tags = 'b', (own).tags = 'a'
        NEVER  | (limit) = 10                                | (limit) = 010
        """)
    void protobufOptions(Equal expected, String first, String second) {
        String file = HEADER + "message M { optional double a = 1 [%s]; }";

        assertThat(compare(PROTOBUF, file.formatted(first), file.formatted(second)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        ALWAYS         | {'name':'a','type':'int'}                     | /* a count */ {'type':{'type':'int'},'name':'a'}
        IN_THE_SUBJECT | {'name':'a','type':'int','x':1,'y':2}         | {'name':'a','type':'int','y':2,'x':1}
        IN_THE_SUBJECT | {'name':'a','type':'int','aliases':['b','c']} | {'name':'a','type':'int','aliases':['c','b']}
        IN_THE_SUBJECT | {'name':'a','type':'double','default':1}      | {'name':'a','type':'double','default':1.0}
        NEVER          | {'name':'a','type':'int'}                     | {'name':'a','type':'int','doc':'a count'}
        NEVER          | {'name':'a','type':'int'}                     | {'name':'a','type':{'type':'int','logicalType':'date'}}
        """)
    void avroFields(Equal expected, String first, String second) {
        assertThat(compare(AVRO, record("R", first), "// A record.\n" + record("R", second)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        ALWAYS     | {'title':'A'}               | { 'title': '\\u0041' }
        NORMALIZED | {'title':'A','type':'null'} | {'type':'null','title':'A'}
        NEVER      | {'enum':[1,2]}              | {'enum':[2,1]}
        """)
    void jsonSchemas(Equal expected, String first, String second) {
        assertThat(compare(SchemaType.JSON, first, second)).isEqualTo(expected);
    }

    @Test
    void aMapEntryBeforeAMessageCountsInTheIndexesOfRecordsUnlessTheClientNormalizes() {
        assertThat(compare(PROTOBUF, HEADER + WITH_MAP, HEADER + WITH_ENTRY)).isEqualTo(Equal.NORMALIZED);

        state = new RegistryState();
        assertThat(decode(register("plain", source(PROTOBUF, HEADER + WITH_ENTRY), false), "040002" + "0807"))
                .isEqualTo("{\"n\":7}");
        assertThat(decode(register("normalized", source(PROTOBUF, HEADER + WITH_ENTRY), true), "040000" + "0807"))
                .isEqualTo("{\"n\":7}");
    }

    @Test
    void aGeneratedAvroClassFindsTheVersionThatHasReferences() {
        String money = record("Money", "{'name':'cents','type':'long'}");
        register("money", source(AVRO, money), false);
        SubjectVersion order = register(
                "orders",
                source(AVRO, record("Order", "{'name':'total','type':'Money'}"), new Reference("Money", "money", 1)),
                false);
        String resolved = record("Order", "{'name':'total','type':" + money + "}");

        assertThat(register("orders", source(AVRO, resolved), false)).isEqualTo(order);
        assertThat(register("orders", source(AVRO, resolved.replace("'long'", "'long','doc':'x'")), false)
                        .version())
                .isEqualTo(2);
    }

    @Test
    void normalizingIgnoresTheOrderOfReferencesInAnotherSubject() {
        register("a", source(PROTOBUF, "message A {}"), false);
        register("b", source(PROTOBUF, "message B {}"), false);
        Reference a = new Reference("a.proto", "a", 1);
        Reference b = new Reference("b.proto", "b", 1);
        int id = register("first", source(PROTOBUF, "import 'a.proto'; import 'b.proto';", a, b), true)
                .id();
        SchemaSource reordered = source(PROTOBUF, "import 'b.proto'; import 'a.proto';", b, a);

        assertThat(register("second", reordered, true).id()).isEqualTo(id);
        assertThat(register("third", reordered, false).id()).isNotEqualTo(id);
    }

    private Equal compare(SchemaType type, String first, String second) {
        List<Boolean> shared = List.of(
                sharesId(type, first, "other", second, false),
                sharesId(type, first, "same", second, false),
                sharesId(type, first, "other", second, true),
                sharesId(type, first, "same", second, true));
        assertThat(shared).isSorted().endsWith(shared.get(2), shared.get(2));
        return shared.contains(true) ? Equal.values()[shared.indexOf(true)] : Equal.NEVER;
    }

    private boolean sharesId(SchemaType type, String first, String subject, String second, boolean normalize) {
        state = new RegistryState();
        int id = register("same", source(type, first), normalize).id();
        try {
            return register(subject, source(type, second), normalize).id() == id;
        } catch (RegistryException e) {
            assertThat(e).hasMessageContaining("incompatible");
            return false;
        }
    }

    private SubjectVersion register(String subject, SchemaSource source, boolean normalize) {
        Decision<SubjectVersion> decision = registrar.register(state, Registration.of(subject, source, normalize));
        decision.changes().forEach(state::apply);
        return decision.result();
    }

    private String decode(SubjectVersion version, String hex) {
        ParsedSchema schema = parser.parseStored(state, version.source());
        return schema.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex)), JsonStyle.READABLE)
                .toString();
    }

    private static SchemaSource source(SchemaType type, String text, Reference... references) {
        return new SchemaSource(type, text.replace('\'', '"'), List.of(references));
    }

    private static String record(String name, String field) {
        return "{'type':'record','name':'" + name + "','fields':[" + field + "]}";
    }
}
