package io.millrace.schemas.avro;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.schema.JsonStyle;
import io.millrace.schemas.format.InvalidDataException;
import io.millrace.schemas.format.InvalidSchemaException;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.format.Roles;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.RandomData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvroSchemaTest {

    private static final Roles ROLES = new Roles("new", "old");
    private static final AvroSchema ORDER = parse("""
        {'type':'record','name':'Order','fields':[
          {'name':'id','type':'long'},
          {'name':'note','type':['null','string'],'default':null},
          {'name':'total','type':{'type':'bytes','logicalType':'decimal','precision':6,'scale':2}},
          {'name':'at','type':{'type':'long','logicalType':'timestamp-millis'}}]}\
        """);

    @Test
    @Tag(Suite.SEEDED)
    void compatibleMeansThatAvroReadsTheData() throws IOException {
        Random random = new Random(Seed.get());
        int compatible = 0;
        for (int i = 0; i < Seed.count(400); i++) {
            long structure = random.nextLong();
            AvroSchema writer = parse(new RandomSchema(structure, random).type(3));
            AvroSchema reader = parse(new RandomSchema(structure, random).type(3));
            if (!writer.text().equals(reader.text())
                    && reader.problemsReading(writer, ROLES).isEmpty()) {
                compatible++;
                for (Object datum : new RandomData(writer.avro(), 5, random.nextLong())) {
                    byte[] bytes = write(writer.avro(), datum);
                    assertThatCode(() -> read(writer.avro(), reader.avro(), bytes))
                            .as("%s reads %s", reader.text(), writer.text())
                            .doesNotThrowAnyException();
                }
            }
        }
        assertThat(compatible).isPositive();
    }

    @Test
    @Tag(Suite.SEEDED)
    void dataFromAvrosWriterSurvivesTheStandardJsonEncoding() throws IOException {
        Random random = new Random(Seed.get());
        for (int i = 0; i < Seed.count(100); i++) {
            AvroSchema schema =
                    parse("{'type':'map','values':" + new RandomSchema(random.nextLong(), random).type(2) + "}");
            byte[] bytes = write(
                    schema.avro(),
                    new RandomData(schema.avro(), 1, random.nextLong())
                            .iterator()
                            .next());
            JsonNode json = Json.parse(Json.bytes(schema.decode(ByteBuffer.wrap(bytes), JsonStyle.STANDARD)));

            Object expected = read(schema.avro(), schema.avro(), bytes);
            assertThat(new GenericDatumReader<>(schema.avro())
                            .read(null, DecoderFactory.get().jsonDecoder(schema.avro(), json.toString())))
                    .isEqualTo(expected);
            assertThat(read(schema.avro(), schema.avro(), schema.encode(json, JsonStyle.STANDARD)))
                    .isEqualTo(expected);
        }
    }

    @Test
    void aProblemInsideAnOptionalRecordNamesTheField() {
        String envelope =
                "{'type':'record','name':'E','fields':[{'name':'after','type':['null',{'type':'record','name':'Row','fields':[{'name':'price','type':'%s'}]}]}]}";

        assertThat(parse(envelope.formatted("int")).problemsReading(parse(envelope.formatted("string")), ROLES))
                .containsExactly("field after.price: the type int of new cannot read the type string of old");
    }

    @Test
    void onlyNewSchemasNeedValidNamesAndDefaults() {
        String sloppy =
                "{'type':'record','name':'R','namespace':'my-db','fields':[{'name':'a','type':'string','default':null}]}"
                        .replace('\'', '"');

        assertThatThrownBy(() -> AvroSchema.parse(sloppy, Map.of(), true)).isInstanceOf(InvalidSchemaException.class);
        assertThat(AvroSchema.parse(sloppy, Map.of(), false).text()).isEqualTo(sloppy);
    }

    @Test
    void readableJsonHasPlainUnionsDecimalsAndTimes() {
        byte[] bytes = ORDER.encode(json("{'id':1,'total':-1.5,'at':'1970-01-01T00:00:00.064Z'}"), JsonStyle.READABLE);

        assertThat(HexFormat.of().formatHex(bytes)).isEqualTo("02" + "00" + "04ff6a" + "8001");
        assertThat(ORDER.decode(ByteBuffer.wrap(bytes), JsonStyle.READABLE)).hasToString("""
            {"id":1,"note":null,"total":-1.50,"at":"1970-01-01T00:00:00.064Z"}\
            """);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        {'total':1,'at':0}                                  | field id is required
        {'id':1.5,'total':1,'at':0}                         | field id must be long, not 1.5
        {'id':1,'total':1.234,'at':0}                       | field total must be decimal(6, 2), not 1.234
        {'id':1,'total':1e999,'at':0}                       | field total must be decimal(6, 2)
        {'id':1,'total':1,'at':'2026-01-01T00:00:00.0001Z'} | field at must be timestamp-millis
        {'id':1,'total':1,'at':0,'note':5}                  | field note must be string, not 5
        {'id':1,'total':1,'at':0,'nose':5}                  | the schema has no field nose
        """)
    void encodingRejectsWhatItWouldLose(String value, String message) {
        assertThatThrownBy(() -> ORDER.encode(json(value), JsonStyle.READABLE))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageStartingWith(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        'string'                                                        | feffffff0f
        'int'                                                           | 0202
        'double'                                                        | 00
        ['null','int']                                                  | 04
        {'type':'array','items':'null'}                                 | feffffffffffffffff01
        {'type':'record','name':'R','fields':[{'name':'r','type':'R'}]} | 00
        """)
    void malformedDataIsRejectedWithoutExhaustingMemoryOrStack(String schema, String hex) {
        assertThatThrownBy(() ->
                        parse(schema).decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex)), JsonStyle.READABLE))
                .isInstanceOf(InvalidDataException.class);
    }

    private static AvroSchema parse(String text) {
        return AvroSchema.parse(text.replace('\'', '"'), Map.of(), true);
    }

    private static JsonNode json(String text) {
        return Json.parse(text.replace('\'', '"'));
    }

    private static byte[] write(Schema schema, Object datum) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BinaryEncoder encoder = EncoderFactory.get().directBinaryEncoder(bytes, null);
        new GenericDatumWriter<>(schema).write(datum, encoder);
        return bytes.toByteArray();
    }

    private static Object read(Schema writer, Schema reader, byte[] bytes) throws IOException {
        // Avro 1.12.2 rejects an array if the input is shorter than its elements would be in the reader's schema.
        byte[] padded = Arrays.copyOf(bytes, 100 * bytes.length);
        ByteArrayInputStream in = new ByteArrayInputStream(padded);
        Object datum = new GenericDatumReader<>(writer, reader)
                .read(null, DecoderFactory.get().directBinaryDecoder(in, null));
        assertThat(padded.length - in.available()).isEqualTo(bytes.length);
        return datum;
    }

    /** Schemas with the same structure seed differ only by a few mutations. */
    private static final class RandomSchema {

        private static final List<String> PRIMITIVES =
                List.of("'int'", "'long'", "'float'", "'double'", "'string'", "'bytes'", "'boolean'");

        private final Random structure;
        private final Random mutations;
        private int names;

        RandomSchema(long structureSeed, Random mutations) {
            this.structure = new Random(structureSeed);
            this.mutations = mutations;
        }

        String type(int depth) {
            String type = nonUnion(depth);
            return structure.nextBoolean() != mutates() ? "['null'," + type + "]" : type;
        }

        private String nonUnion(int depth) {
            return switch (structure.nextInt(depth == 0 ? 2 : 6)) {
                case 0 ->
                    PRIMITIVES.get((structure.nextInt(PRIMITIVES.size()) + (mutates() ? 1 : 0)) % PRIMITIVES.size());
                case 1 ->
                    "{'type':'enum','name':'N" + names++ + "','symbols':['A'" + (mutates() ? "" : ",'B'") + "]"
                            + (mutates() ? ",'default':'A'}" : "}");
                case 2 -> "{'type':'array','items':" + type(depth - 1) + "}";
                case 3 -> "{'type':'map','values':" + type(depth - 1) + "}";
                default -> "{'type':'record','name':'N" + names++ + "','fields':[" + fields(depth) + "]}";
            };
        }

        private String fields(int depth) {
            return IntStream.range(0, 3)
                    .mapToObj(i -> {
                        String type = type(depth - 1);
                        return "{'name':'f" + i + "','type':" + type
                                + (type.startsWith("[") && !mutates() ? ",'default':null}" : "}");
                    })
                    .filter(_ -> !mutates())
                    .collect(Collectors.joining(","));
        }

        private boolean mutates() {
            return mutations.nextInt(12) == 0;
        }
    }
}
