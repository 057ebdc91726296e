package io.millrace.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.record.InputRecord;
import io.millrace.cli.record.JsonRecords;
import io.millrace.cli.record.KeySeparator;
import io.millrace.cli.record.RecordFormatter;
import io.millrace.cli.record.SerdeType;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests how {@code produce --json} parses its input, which arrives in chunks of any size. */
@Tag(Suite.SEEDED)
class ProduceInputTest {

    private static final List<String> PEOPLE =
            List.of("{\"id\":\"007\",\"name\":\"Z\u00fcrich\"}", "{\"id\":\"2\",\"name\":\"a,;b\"}");

    private final Random random = new Random(Seed.get());
    private final PrintStream standardError = System.err;
    private final ByteArrayOutputStream warnings = new ByteArrayOutputStream();

    @BeforeEach
    void catchWarnings() {
        System.setErr(new PrintStream(warnings, true, UTF_8));
    }

    @AfterEach
    void restoreStandardError() {
        System.setErr(standardError);
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-16LE, true",
        "UTF-16BE, true",
        "UTF-32LE, true",
        "UTF-32BE, true",
        "UTF-8, true",
        "UTF-16LE, false",
        "UTF-16BE, false"
    })
    void unicodeBecomesUtf8(String encoding, boolean hasBom) throws Exception {
        String faces = "\ud83d\ude00".repeat(9000);
        byte[] text = ((hasBom ? "\ufeff" : "") + "{\"a\":1}\r\n\u010a\u0a0d" + faces + "\r\n")
                .getBytes(Charset.forName(encoding));
        assertThat(values(text)).containsExactly("{\"a\":1}", "\u010a\u0a0d" + faces);
    }

    @Test
    void otherBytesStayAsTheyAre() throws Exception {
        assertThat(read("Z\u00fcrich\n".getBytes(ISO_8859_1)).getFirst().value())
                .isEqualTo("Z\u00fcrich".getBytes(ISO_8859_1));
        assertThat(warnings.toString(UTF_8)).contains("line 1 is not UTF-8", "--encoding");
        assertThat(values(bytes("a\r\n\ufeffb\rc"), "--encoding", "binary")).containsExactly("a", "\ufeffb\rc");
        assertThat(read(new byte[] {-1, -2, '\r', 0}, "--encoding", "binary"))
                .singleElement()
                .extracting(InputRecord::value)
                .isEqualTo(new byte[] {-1, -2, '\r', 0});
        assertThat(values("Z\u00fcrich\n".getBytes(ISO_8859_1), "--encoding", "latin1"))
                .containsExactly("Z\u00fcrich");
        assertThatThrownBy(() -> read(new byte[] {-1, -2, 'a', 0, 'b'}))
                .hasMessageContainingAll("UTF-16LE", "--encoding");
    }

    @Test
    void emptyLinesAreSkippedWithAWarningUnlessTheyAreWanted() throws Exception {
        assertThat(values(bytes("a\n\nb\r\n\r\n"))).containsExactly("a", "b");
        assertThat(warnings.toString(UTF_8)).contains("2 empty lines", "--keep-empty");
        assertThat(values(bytes("a\n\nb\n"), "--keep-empty")).containsExactly("a", "", "b");
    }

    @Test
    void aLoneCarriageReturnEndsLinesOnlyWhereNoLineFeedDoes() throws Exception {
        assertThat(values(bytes("a\rb\rc"))).containsExactly("a", "b", "c");
        assertThat(values(bytes("line\r".repeat(20_000) + "x\r\ny\n"), "--keep-empty"))
                .hasSize(20_002)
                .endsWith("line", "x", "y");
        assertThat(values(bytes("a\rb\nc\n"))).containsExactly("a\rb", "c");
    }

    @Test
    void aKeySeparatorHasTheEscapesOfKcat() {
        InputRecord split = new KeySeparator("\\t").split("line 1", bytes("a\t1\t2"));
        assertThat(List.of(split.key(), split.value())).containsExactly(bytes("a"), bytes("1\t2"));
        assertThat(KeySeparator.unescape("\\xff\\q\u00e4\\")).containsExactly(0xff, '\\', 'q', 0xc3, 0xa4, '\\');
    }

    @Test
    void theOutputOfConsumeRoundTrips() throws Exception {
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        StringBuilder printed = new StringBuilder();
        for (int i = 0; i < 500; i++) {
            RecordHeaders headers = new RecordHeaders();
            random.ints(random.nextInt(4), 0, 3)
                    .forEach(name -> headers.add(List.of("", "a", "\u00e4\n").get(name), randomBytes()));
            records.add(new ConsumerRecord<>(
                    "source",
                    random.nextInt(5),
                    i,
                    random.nextLong(Long.MAX_VALUE),
                    TimestampType.CREATE_TIME,
                    0,
                    0,
                    randomBytes(),
                    randomBytes(),
                    headers,
                    Optional.empty()));
            printed.append(Json.line(
                            new RecordFormatter(null, SerdeType.TEXT, SerdeType.TEXT, false).fields(records.getLast())))
                    .append('\n');
        }
        assertThat(read(bytes(printed.toString()))).zipSatisfy(records, (copy, original) -> {
            assertThat(copy.key()).isEqualTo(original.key());
            assertThat(copy.value()).isEqualTo(original.value());
            assertThat(copy.partition()).isEqualTo(original.partition());
            assertThat(copy.timestamp()).isEqualTo(original.timestamp());
            assertThat(copy.headers()).containsExactlyElementsOf(original.headers());
        });
    }

    private byte[] randomBytes() {
        byte[] noise = new byte[random.nextInt(12)];
        random.nextBytes(noise);
        return switch (random.nextInt(5)) {
            case 0 -> null;
            case 1 -> new byte[0];
            case 2 -> bytes("\ufeff\0\r\n\"\\\u2028\ud83d\ude00 null");
            case 3 -> bytes("{\"amount\": 1.10}");
            default -> noise;
        };
    }

    @Test
    void aUsersOwnJsonStaysAValueUnlessTheFormatIsSpecified() throws Exception {
        String line = "{\"key\":\"k\",\"value\":{\"amount\": 1.10, \"id\":12345678901234567890}}";
        assertThat(values(bytes(line))).containsExactly(line);
        assertThat(warnings.toString(UTF_8)).contains("--input json");
        assertThat(values(bytes("\n" + line + "\n \n"), "--input", "json"))
                .containsExactly("{\"amount\": 1.10, \"id\":12345678901234567890}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{\"key\":\"k\"} | 'value' is missing",
                "{\"value\":\"v\",\"vaule\":1} | no field 'vaule'",
                "{\"value\":17} | --value-as",
                "{\"value\":\"a\",\"value_base64\":\"YQ==\"} | mutually exclusive",
                "{\"value_base64\":\"!\"} | not Base64",
                "{\"value\":\"\\ud83d\"} | surrogate",
                "{\"value\":\"v\",\"partition\":-1} | 'partition' must",
                "{\"value\":\"v\",\"timestamp\":1.5} | 'timestamp' must",
                "{\"value\":\"v\",\"headers\":{}} | must be a list",
                "{\"value\":\"v\"} {} | after the record",
                "{ | jq -c",
                "[] | JSON object"
            })
    void aMalformedRecordIsRejectedByName(String line, String expectedError) {
        assertThatThrownBy(() -> read(bytes("{\"value\":null}\n" + line), "--input", "json"))
                .hasMessageContainingAll("line 2", expectedError);
    }

    @Test
    void csvFollowsRfc4180() throws Exception {
        List<InputRecord> rows = read(
                bytes("a,\"b,\"\"x\"\"\",c\r\n\"aaa\",\"b\r\nbb\",\"c\"\"cc\"\r\n, y ,#"),
                "--csv",
                "--key-column",
                "a");
        assertThat(rows)
                .extracting(row -> new String(row.value(), UTF_8))
                .containsExactly(
                        "{\"a\":\"aaa\",\"b,\\\"x\\\"\":\"b\\r\\nbb\",\"c\":\"c\\\"cc\"}",
                        "{\"a\":\"\",\"b,\\\"x\\\"\":\" y \",\"c\":\"#\"}");
        assertThat(rows).extracting(InputRecord::key).containsExactly(bytes("aaa"), null);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "id,name\n007,Z\u00fcrich\n2,\"a,;b\"",
                "\ufeffid;name\r\n007;Z\u00fcrich\r\n2;\"a,;b\"\r\n",
                "id\tname\r007\tZ\u00fcrich\r2\ta,;b\r",
                "sep=|\r\nid|name\r\n007|Z\u00fcrich\r\n2|a,;b\r\n",
                "\n\n id , name ,,\n007,Z\u00fcrich,,\n,,,\n\n2,\"a,;b\",,\n",
                "id, name\n007, Z\u00fcrich\n2, \"a,;b\"\n",
                "id,name\n007,Z\u00fcrich\n\ufeffid,name\n2,\"a,;b\"\n",
                "\"id\",name\r007,Z\u00fcrich\r\ufeff\"id\",name\r\n2,\"a,;b\"\n"
            })
    void csvIsReadAsSpreadsheetsSaveIt(String text) throws Exception {
        assertThat(values(bytes(text), "--csv")).isEqualTo(PEOPLE);
        assertThat(values(("\ufeff" + text.replaceFirst("^\ufeff", "")).getBytes(Charset.forName("UTF-16LE")), "--csv"))
                .isEqualTo(PEOPLE);
    }

    @Test
    void marksOfConcatenatedFilesAreRemovedExceptInsideQuotes() throws Exception {
        assertThat(values(bytes("\ufeffa\n\ufeffb\ufeff\n"))).containsExactly("a", "b\ufeff");
        assertThat(values(bytes("a,b\n\"\ufeff\",\"\"\"\r\ufeff\"\n\ufeff5\",x;\"\n\ufeff1,2"), "--csv"))
                .containsExactly(
                        "{\"a\":\"\ufeff\",\"b\":\"\\\"\\r\ufeff\"}",
                        "{\"a\":\"5\\\"\",\"b\":\"x;\\\"\"}",
                        "{\"a\":\"1\",\"b\":\"2\"}");
    }

    @Test
    void csvOfWindowsIsReadWithAWarningAndTitlesCanBeSkipped() throws Exception {
        assertThat(values(
                        "A \"title\r\n\r\nid;name\r\n007;Z\u00fcrich\r\n2;\"a,;b\"".getBytes(ISO_8859_1),
                        "--csv",
                        "--skip-lines",
                        "1"))
                .isEqualTo(PEOPLE);
        assertThat(warnings.toString(UTF_8)).contains("line 4", "Windows-1252", "--encoding");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "a,b/1,2/1,2,3 | row 3 has 3 fields",
                "a,b/1 | row 2 has 1 field",
                "a,b/1,\"2/3,4 | row 2 is not valid CSV",
                "a,a/1,2 | 'a' twice",
                "Title/a,b/1,2 | --skip-lines",
                "Title/Date/a;b/1;2 | --skip-lines",
                "Title,,/a,b,c | --skip-lines",
                "a,,b/1,2,3 | column 2",
                "a,b;c/1,2 | --delimiter",
                "/ | no CSV header"
            })
    void csvThatWouldBeMisreadIsRejected(String lines, String expectedError) {
        assertThatThrownBy(() -> read(bytes(lines.replace('/', '\n')), "--csv"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(expectedError);
    }

    @Test
    void damagedInputIsReadOrRejectedButCrashesNothing() throws Exception {
        String characters = ",;\t\"\r\n\\{}[]:0 \u00ff\u00fe\0";
        String[][] samples = {
            {"csv", "sep=,\nid,name\r\n1,\"a\"\"b\"\n2,c\n"},
            {
                "json",
                "{\"key_base64\":\"/w==\",\"value\":{\"a\":[1]},\"partition\":0,\"timestamp\":1,\"headers\":[{\"name\":\"n\",\"value\":null}]}\n"
            }
        };
        int rejected = 0;
        for (int i = 0; i < 400; i++) {
            byte[] damaged = bytes(samples[i % 2][1]);
            random.ints(2, 0, damaged.length)
                    .forEach(at -> damaged[at] = (byte) characters.charAt(random.nextInt(characters.length())));
            try {
                read(damaged, "--input", samples[i % 2][0]);
            } catch (IllegalArgumentException e) {
                assertThat(e.getMessage())
                        .containsPattern("row|line|header|input")
                        .doesNotContain("\n");
                rejected++;
            }
        }
        assertThat(rejected).isPositive();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private List<String> values(byte[] input, String... options) throws IOException, InterruptedException {
        return read(input, options).stream()
                .map(record -> new String(record.value(), UTF_8))
                .toList();
    }

    private List<InputRecord> read(byte[] input, String... options) throws IOException, InterruptedException {
        List<InputRecord> records = new ArrayList<>();
        CommandLine.populateCommand(new ProduceInput(), options)
                .read(chunked(input), new JsonRecords(SerdeType.TEXT, SerdeType.TEXT), true, new ProduceInput.Sink() {
                    @Override
                    public void line(String label, byte[] line) {
                        records.add(new InputRecord(label, null, line));
                    }

                    @Override
                    public void row(InputRecord record) {
                        records.add(record);
                    }

                    @Override
                    public void record(InputRecord record) {
                        records.add(record);
                    }

                    @Override
                    public void idle() {
                        // Nothing is buffered here.
                    }
                });
        return records;
    }

    private InputStream chunked(byte[] bytes) {
        return new ByteArrayInputStream(bytes) {
            @Override
            public synchronized int read(byte[] into, int offset, int length) {
                return super.read(
                        into, offset, Math.min(length, 1 + random.nextInt(random.nextBoolean() ? 3 : 20_000)));
            }

            @Override
            public synchronized int available() {
                return 0;
            }
        };
    }
}
