package io.millrace.schemas.connect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.schema.JsonStyle;
import io.millrace.api.schema.SchemaId;
import io.millrace.api.schema.WireFormat;
import io.millrace.schemas.format.InvalidDataException;
import io.millrace.schemas.format.ParsedSchema;
import io.millrace.schemas.format.SchemaType;
import io.millrace.schemas.format.TextFormat;
import io.millrace.schemas.registry.Registration;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.SchemaParser;
import io.millrace.schemas.registry.SchemaSource;
import io.millrace.schemas.store.InMemoryTopic;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.connect.errors.DataException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Damaged schemas are registered, checked for compatibility, and used on damaged records. Each step must succeed or
 * reject its input with the exception that it declares.
 */
class SchemaFuzzTest {

    private static final Pattern TOKEN = Pattern.compile("\"[^\"]*\"|[\\w.]+|\\S");
    private static final List<String> EXTREMES = List.of(
            "null", "true", "-1", "0", "2147483648", "1e999999999", "\"\"", "\"#\"", "[]", "{}", "max", "\"null\"");
    /** Has the features that the converters' own schemas lack. */
    private static final Map<SchemaType, String> HANDWRITTEN =
            Map.of(SchemaType.AVRO, """
                {"type":"record","name":"A","aliases":["B"],"fields":[{"name":"e","type":{"type":"enum","name":"E","symbols":["X"],
                "default":"X"}},{"name":"f","type":{"type":"fixed","name":"F","size":2,"logicalType":"decimal","precision":3,"scale":1}},
                {"name":"u","type":["null","E",{"type":"long","logicalType":"timestamp-micros"}],"default":null}]}\
                """, SchemaType.PROTOBUF, """
                syntax = "proto2"; package p; import "google/protobuf/any.proto"; option java_package = "p";
                message A { required int32 a = 1 [default = 5]; map<string, E> m = 2; oneof o { string s = 3; B b = 4; }
                  optional google.protobuf.Any any = 5; reserved 8 to 9, "r"; extensions 100 to max; message B {} }
                enum E { X = 0; reserved 4; } extend A { optional bytes x = 100; } service S { rpc Call (A) returns (stream A); }\
                """, SchemaType.JSON, """
                {"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"urn:a","$defs":{"n":{"type":"number","minimum":0,
                "multipleOf":2}},"allOf":[{"required":["a"]}],"properties":{"a":{"$ref":"#/$defs/n"},"b":{"anyOf":[{"enum":["x",1]},
                {"type":"string","pattern":"^a+$"}]},"c":{"type":"array","prefixItems":[true],"contains":{"const":1}}},
                "patternProperties":{"^x":false},"if":{"not":{"maxProperties":1}},"then":{"dependentRequired":{"a":["b"]}}}\
                """);

    @ParameterizedTest
    @EnumSource
    @Tag(Suite.SEEDED)
    void damagedSchemasAndRecordsAreReadOrRejected(SchemaType type) {
        assertThat(fuzz(type, new Random(Seed.get()), Seed.count(150)))
                .as("the damaged schemas that were valid")
                .isPositive();
    }

    @Test
    @Tag(Suite.SEARCH)
    void forAsLongAsRequested() {
        long seconds = Long.getLong("millrace.fuzz.seconds", 3);
        long deadline = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
        Random random = new Random(Seed.get());
        while (System.nanoTime() - deadline < 0) {
            Arrays.stream(SchemaType.values()).forEach(type -> fuzz(type, random, 100));
        }
    }

    private static int fuzz(SchemaType type, Random random, int runs) {
        ConverterFixture generator = new ConverterFixture(type);
        ByteBuffer payload =
                WireFormat.payload(generator.converter().fromConnectData("t", EveryType.ROW, EveryType.row(1)));
        byte[] record = new byte[payload.remaining()];
        payload.get(record);
        List<String> seeds = List.of(generator.schema(1).text(), HANDWRITTEN.get(type));
        int valid = 0;
        for (int run = 0; run < runs; run++) {
            String seed = seeds.get(run % seeds.size());
            String text = type == SchemaType.PROTOBUF && random.nextInt(4) == 0
                    ? damagedDescriptor(generator.schema(generator.register(seed)), random)
                    : damage(seed, random);
            List<byte[]> records =
                    List.of(record, damage(record, random), "{\"a\":2,\"b\":1}".getBytes(UTF_8), new byte[3]);
            try {
                valid += use(type, seed, text, records) ? 1 : 0;
            } catch (RuntimeException | StackOverflowError e) {
                throw new AssertionError(text + " with " + HexFormat.of().formatHex(records.get(1)), e);
            }
        }
        return valid;
    }

    private static boolean use(SchemaType type, String original, String text, List<byte[]> records) {
        LocalSchemaClient registry = new LocalSchemaClient(new InMemoryTopic().startNode(), new SchemaParser());
        int id;
        try {
            id = registry.register(Registration.of("damaged", new SchemaSource(type, text, List.of())))
                    .id();
        } catch (RegistryException _) {
            return false;
        }
        rejecting(
                RegistryException.class,
                () -> registry.register(Registration.of("damaged", new SchemaSource(type, original, List.of()))));
        ParsedSchema schema = registry.byId(SchemaId.of(id), "").orElseThrow().schema();
        Arrays.stream(TextFormat.values()).forEach(schema::text);
        RegistryConverter converter = new RegistryConverter(type, () -> registry);
        converter.configure(Map.of(), false);
        for (byte[] record : records) {
            rejecting(DataException.class, () -> converter.toConnectData("t", WireFormat.frame(id, record)));
            for (JsonStyle style : JsonStyle.values()) {
                rejecting(
                        InvalidDataException.class,
                        () -> schema.encode(schema.decode(ByteBuffer.wrap(record), style), style));
            }
        }
        return true;
    }

    private static void rejecting(Class<? extends RuntimeException> declared, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            if (!declared.isInstance(e)) {
                throw e;
            }
        }
    }

    /** Mostly replaces a value with another of the text, which keeps the syntax intact. */
    private static String damage(String text, Random random) {
        List<String> tokens = new ArrayList<>(
                TOKEN.matcher(text).results().map(MatchResult::group).toList());
        List<String> words =
                tokens.stream().filter(token -> token.matches("(?s)[\"\\w].*")).toList();
        for (int changes = random.nextInt(3); changes >= 0; changes--) {
            int index = random.nextInt(tokens.size());
            List<String> replacements = random.nextInt(3) == 0 ? EXTREMES : words;
            if (words.contains(tokens.get(index)) || random.nextInt(10) == 0) {
                tokens.set(index, replacements.get(random.nextInt(replacements.size())));
            }
        }
        return String.join(" ", tokens);
    }

    private static String damagedDescriptor(ParsedSchema schema, Random random) {
        return Base64.getEncoder()
                .encodeToString(damage(Base64.getDecoder().decode(schema.text(TextFormat.SERIALIZED)), random));
    }

    private static byte[] damage(byte[] bytes, Random random) {
        byte[] damaged = Arrays.copyOf(bytes, random.nextInt(5) == 0 ? 1 + random.nextInt(bytes.length) : bytes.length);
        for (int changes = random.nextInt(3); changes >= 0; changes--) {
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt(random.nextBoolean() ? 16 : 256);
        }
        return damaged;
    }
}
