package io.millrace.schemas.protobuf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.Edition;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.StructProto;
import com.google.protobuf.TypeProto;
import io.millrace.api.schema.JsonStyle;
import io.millrace.schemas.format.InvalidDataException;
import io.millrace.schemas.format.InvalidSchemaException;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.format.Roles;
import io.millrace.schemas.format.TextFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtobufSchemaTest {

    private static final Roles ROLES = new Roles("new", "old");
    private static final String ORDER = """
        syntax = "proto3";
        package shop;
        import "google/protobuf/timestamp.proto";
        import "google/type/money.proto";
        import "confluent/meta.proto";
        option java_package = "org.example";
        // An order.
        message Order {
          reserved 9, 20 to max;
          int64 order_id = 1 [(confluent.field_meta) = { tags: ["key"] }];
          oneof payment { string card = 2; google.type.Money cash = 3; }
          map<string, Line> lines = 4;
          optional string note = 5 [json_name = "remark"];
          google.protobuf.Timestamp at = 6;
          message Line { repeated sint32 sizes = 1 [packed = false]; State state = 2; }
        }
        enum State { NEW = 0; PAID = 1; }
        service Shop { rpc Place (Order) returns (stream Order); }
        """;

    @Test
    void aSerializedSchemaIsTheSameAsItsText() {
        ProtobufSchema text = parse(ORDER);
        ProtobufSchema serialized = parse(text.text(TextFormat.SERIALIZED));

        assertThat(serialized.text())
                .contains(
                        "map<string, .shop.Order.Line> lines = 4;",
                        "optional string note = 5 [json_name = \"remark\"];");
        assertThat(serialized.isSameAs(text, false)).isTrue();
        assertThat(parse(ORDER.replace("// An order.", "")).isSameAs(text, false))
                .isTrue();
        assertThat(parse(ORDER.replace("\"key\"", "\"pii\"")).isSameAs(text, false))
                .isFalse();
    }

    @Test
    void tagsSurviveInASerializedSchemaBecauseEncryptionRulesSelectFieldsByThem() {
        ProtobufSchema tagged = parse(parse(ORDER).text(TextFormat.SERIALIZED));
        ProtobufSchema retagged =
                parse(parse(ORDER.replace("\"key\"", "\"pii\"")).text(TextFormat.SERIALIZED));

        assertThat(tagged.text()).contains("int64 order_id = 1 [(confluent.field_meta) = {tags: [\"key\"]}];");
        assertThat(retagged.isSameAs(tagged, true)).isFalse();
    }

    @Test
    void aSerializedSchemaIsTheSameAsItsTextWithOtherCustomOptions() {
        ProtobufSchema text = proto3("""
            import "google/protobuf/descriptor.proto";
            extend google.protobuf.MessageOptions { int32 weight = 5000; }
            message M { option (weight) = 7; option (undeclared) = 1; }
            service S { option deprecated = true; rpc Get (M) returns (M) { option idempotency_level = IDEMPOTENT; } }
            """);
        byte[] serialized = Base64.getDecoder().decode(text.text(TextFormat.SERIALIZED));

        assertThat(HexFormat.of().formatHex(serialized))
                .as("options with field 5000 = 7")
                .contains("3a04" + "c0b802" + "07");
        assertThat(parse(text.text(TextFormat.SERIALIZED)).isSameAs(text, false))
                .isTrue();
    }

    @Test
    void confluentsTypesNeedNoReference() {
        ProtobufSchema schema =
                proto3("import 'confluent/type/variant.proto'; message M { confluent.type.Variant v = 1; }");

        assertThat(decode(schema, "00" + "0a06" + "0a0101" + "120104"))
                .isEqualTo("{\"v\":{\"metadata\":\"AQ==\",\"value\":\"BA==\"}}");
    }

    @Test
    void editionsAreRefusedByName() {
        FileDescriptorProto compiled = FileDescriptorProto.newBuilder()
                .setSyntax("editions")
                .setEdition(Edition.EDITION_2023)
                .build();

        for (String text : List.of(
                "edition = \"2023\"; message M {}", Base64.getEncoder().encodeToString(compiled.toByteArray()))) {
            assertThatThrownBy(() -> parse(text)).hasMessage("editions are not supported; use proto2 or proto3");
        }
    }

    @Test
    void descriptorsFromProtocSurvivePrintingAndParsing() throws IOException {
        for (FileDescriptor file : List.of(StructProto.getDescriptor(), TypeProto.getDescriptor())) {
            String base64 = parse(
                            Base64.getEncoder().encodeToString(file.toProto().toByteArray()))
                    .text(TextFormat.SERIALIZED);

            assertThat(FileDescriptorProto.parseFrom(Base64.getDecoder().decode(base64)))
                    .isEqualTo(file.toProto().toBuilder().setName("default").build());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        message M { Missing a = 1; }                | Missing
        message M { int32 a = 1; int32 b = 1; }     | number 1
        message M { reserved 1; int32 a = 1; }      | reserved
        import '../../etc/other.proto';             | has no reference
        message M { int32 a = }                     | Syntax error
        """)
    void anInvalidFileIsRejected(String body, String message) {
        assertThatThrownBy(() -> proto3(body))
                .isInstanceOf(InvalidSchemaException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        int32 a = 1;                          | int64 renamed = 1; string b = 2;        |
        int32 a = 1; string b = 2;            | repeated int32 a = 1;                   |
        int32 a = 1;                          | reserved 1; string a = 2;               |
        int32 a = 1;                          | oneof o { int32 a = 1; int32 b = 2; }   |
        optional int32 a = 1;                 |                                         |
        repeated string a = 1;                | optional bytes a = 1;                   |
        oneof o { int32 a = 1; int32 b = 2; } |                                         |
        oneof o { int32 a = 1; int32 b = 2; } | int32 a = 1; oneof p { int32 b = 2; }   |
        int32 a = 1;                          | string a = 1;                           | field M.a: its type is string in new and int32 in old
        int32 a = 1; int32 b = 2;             | int32 b = 1;                            | field M.b: its number is 1 in new and 2 in old, where 1 is the field a
        repeated int32 a = 1;                 | optional int32 a = 1;                   | field M.a: its label is optional in new and repeated in old
        optional bool a = 1;                  | repeated bool a = 1;                    | field M.a: its label is repeated in new and optional in old
        map<int32, int32> a = 1;              | map<int32, string> a = 1;               | field M.AEntry.value: its type is string
        map<int32, int32> a = 1;              | repeated M a = 1;                       | field M.a: its type is M in new and map in old
        message N {}                          |                                         | message M.N: it is in old but not in new
        oneof o { int32 a = 1; int32 b = 2; } | oneof o { int32 a = 1; }                | field M.b: it is in the oneof o of old
        oneof o { int32 a = 1; int32 b = 2; } | oneof p { int32 a = 1; }                | field M.b: it is in the oneof o of old
        oneof o { int32 a = 1; }              | oneof o { int32 b = 2; }                | field M.a: it is in the oneof o of old
        int32 a = 1; int32 b = 2;             | oneof o { int32 a = 1; int32 b = 2; }   | oneof M.o: new allows only one of the fields [a, b]
        """)
    void changesOfFields(String writer, String reader, String problem) {
        List<String> problems = message(Objects.toString(reader, "")).problemsReading(message(writer), ROLES);

        assertThat(problems).hasSize(problem == null ? 0 : 1).allMatch(found -> found.startsWith(problem));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        message M { optional string a = 1; } | message M { required string a = 1; } |
        message M {} enum E { A = 0; }       | message N {} message M {}            |
        message M { required string a = 1; } | message M {}                         | field M.a: it is required in old and missing in new
        message M {}                         | message M { required string a = 1; } | field M.a: it is required in new and missing in old
        message M { required int32 a = 1; }  | message M { optional int32 a = 1; }  | field M.a: its label is optional in new and required in old
        package a.v1; message M {}           | package a.v2; message M {}           | the package is "a.v2" in new and "a.v1" in old
        message M {}                         | package a; message M {}              | the package is "a" in new and "" in old
        """)
    void changesOfProto2Files(String writer, String reader, String problem) {
        assertThat(parse(reader).problemsReading(parse(writer), ROLES))
                .isEqualTo(Stream.ofNullable(problem).toList());
    }

    @Test
    void anImportedMessageMayMoveToAnotherPackageButNotChange() {
        BiFunction<String, String, ProtobufSchema> importing = (name, body) -> ProtobufSchema.parse(
                "import 'x.proto'; message M { optional " + name + ".X x = 1; }",
                Map.of("x.proto", "package " + name + "; message X { " + body + " }"));
        ProtobufSchema writer = importing.apply("a", "message Inner {}");

        assertThat(importing.apply("b", "message Inner {}").problemsReading(writer, ROLES))
                .isEmpty();
        assertThat(importing.apply("a", "").problemsReading(writer, ROLES))
                .containsExactly("message X.Inner: it is in old but not in new");
    }

    @Test
    void aCompatibleTypeReadsTheValueBack() {
        List<String> types = List.of(
                "int32",
                "uint64",
                "sint32",
                "sint64",
                "fixed32",
                "sfixed32",
                "fixed64",
                "float",
                "double",
                "bool",
                "string",
                "bytes",
                "M");
        for (String written : types) {
            ProtobufSchema writer = message(written + " a = 1;");
            String value = switch (written) {
                case "bool" -> "true";
                case "string", "bytes" -> "\"YQ==\"";
                case "M" -> "{}";
                default -> "1";
            };
            byte[] bytes = writer.encode(Json.parse("{\"a\":" + value + "}"), JsonStyle.READABLE);

            assertThat(types.stream().map(read -> message(read + " a = 1;")))
                    .filteredOn(reader -> reader.problemsReading(writer, ROLES).isEmpty())
                    .isNotEmpty()
                    .allSatisfy(reader -> assertThat(
                                    reader.readMessage(ByteBuffer.wrap(bytes)).getAllFields())
                            .as("%s reads %s", reader.text(), written)
                            .hasSize(1));
        }
    }

    @Test
    void aRecordSelectsItsMessageByIndexes() {
        ProtobufSchema schema = parse(ORDER);

        assertThat(HexFormat.of().formatHex(schema.encode(Json.parse("{\"order_id\":150}"), JsonStyle.READABLE)))
                .isEqualTo("00" + "089601");
        assertThat(decode(schema, "00" + "089601")).isEqualTo("{\"order_id\":\"150\",\"lines\":{}}");
        assertThat(decode(schema, "040000" + "1001")).isEqualTo("{\"sizes\":[],\"state\":\"PAID\"}");
        assertThatThrownBy(() -> decode(schema, "0208"))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("message 4 of 1");
    }

    private static String decode(ProtobufSchema schema, String hex) {
        return schema.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex)), JsonStyle.READABLE)
                .toString();
    }

    private static ProtobufSchema message(String body) {
        return proto3("message M { " + body + " }");
    }

    private static ProtobufSchema proto3(String body) {
        return parse("syntax = \"proto3\"; " + body);
    }

    private static ProtobufSchema parse(String text) {
        return ProtobufSchema.parse(text, Map.of());
    }
}
