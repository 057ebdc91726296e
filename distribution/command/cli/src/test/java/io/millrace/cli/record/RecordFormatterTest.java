package io.millrace.cli.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecordFormatterTest {

    private static final byte[] INVALID_UTF_8 = {(byte) 0xff, 'a'};

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "%k=%v, k=é",
                "%t/%p/%o, orders/2/7",
                "%T, 1700000000000",
                "%h, trace=x",
                "100%% 'quoted', 100% 'quoted'",
                "a\\tb, a\tb",
                "%v\\n, é",
                "€ %v, € é"
            })
    void replacesPlaceholders(String format, String expected) {
        assertThat(line(
                        new RecordFormatter(format, SerdeType.TEXT, SerdeType.TEXT, false),
                        record("k", "é".getBytes(StandardCharsets.UTF_8))))
                .isEqualTo(expected + "\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"%x", "%", "a\\", "\\q"})
    void rejectsAnUnknownPlaceholder(String format) {
        assertThatThrownBy(() -> new RecordFormatter(format, SerdeType.TEXT, SerdeType.TEXT, false))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("%v value", format.substring(format.length() - 1));
    }

    @Test
    void theDefaultFormatIsKeyTabValue() {
        assertThat(line(new RecordFormatter(null, SerdeType.TEXT, SerdeType.TEXT, false), record("k", new byte[] {'v'
                })))
                .isEqualTo("k\tv\n");
        assertThat(line(new RecordFormatter(null, SerdeType.TEXT, SerdeType.TEXT, false), record(null, new byte[] {'v'
                })))
                .isEqualTo("v\n");
    }

    /** Records are untrusted: they must not clear the reader's screen. */
    @Test
    void escapesControlCharactersOnATerminal() {
        ConsumerRecord<byte[], byte[]> record = record(null, "\u001b[2J\n\u202etxt".getBytes(StandardCharsets.UTF_8));
        assertThat(line(new RecordFormatter("%v", SerdeType.TEXT, SerdeType.TEXT, true), record))
                .isEqualTo("\\x1b[2J\\n\\u202etxt\n");
        assertThat(line(new RecordFormatter("%v", SerdeType.TEXT, SerdeType.TEXT, false), record))
                .isEqualTo("\u001b[2J\n\u202etxt\n");
        assertThat(line(new RecordFormatter("%v", SerdeType.TEXT, SerdeType.TEXT, true), record(null, INVALID_UTF_8)))
                .isEqualTo("\\xffa\n");
    }

    @Test
    void writesBinaryDataUnchangedToAFile() {
        assertThat(new RecordFormatter(null, SerdeType.TEXT, SerdeType.TEXT, false).line(record(null, INVALID_UTF_8)))
                .containsExactly(0xff, 'a', '\n');
    }

    @ParameterizedTest
    @CsvSource({
        "SHORT, -2",
        "INT, 70000",
        "LONG, -5000000000",
        "FLOAT, 0.1",
        "DOUBLE, 1.0E-300",
        "HEX, 00ff",
        "TEXT, é",
        "CONVERTER, {}"
    })
    void everySerdeTypeRoundTrips(SerdeType type, String text) {
        byte[] bytes = type.serialize(text.getBytes(StandardCharsets.UTF_8));
        assertThat(line(new RecordFormatter("%v", SerdeType.TEXT, type, false), record(null, bytes)))
                .isEqualTo(text + "\n");
    }

    @ParameterizedTest
    @CsvSource({"SHORT, 70000", "LONG, 1.5", "DOUBLE, much", "HEX, abc"})
    void rejectsAValueThatIsInvalidForItsType(SerdeType type, String text) {
        assertThatThrownBy(() -> type.serialize(text.getBytes(StandardCharsets.UTF_8)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("'" + text + "' is not a valid " + type + " value");
    }

    @Test
    void numbersAreReadAsKafkasSerializersWriteThem() {
        assertThat(line(
                        new RecordFormatter("%v", SerdeType.TEXT, SerdeType.LONG, false),
                        record(null, new byte[] {0, 0, 0, 0, 0, 0, 1, 2})))
                .isEqualTo("258\n");
        assertThat(line(new RecordFormatter("%v", SerdeType.TEXT, SerdeType.HEX, false), record(null, INVALID_UTF_8)))
                .isEqualTo("ff61\n");
        assertThatThrownBy(() -> new RecordFormatter("%v", SerdeType.TEXT, SerdeType.LONG, false)
                        .line(record(null, INVALID_UTF_8)))
                .hasMessageContainingAll("2 bytes", "long");
    }

    @Test
    void jsonHasAllFieldsAndBinaryDataAsBase64() {
        assertThat(new RecordFormatter(null, SerdeType.TEXT, SerdeType.TEXT, true).fields(record("k", INVALID_UTF_8)))
                .containsEntry("topic", "orders")
                .containsEntry("partition", 2)
                .containsEntry("offset", 7L)
                .containsEntry("key", "k")
                .containsEntry("value_base64", "/2E=")
                .doesNotContainKey("value");
        assertThat(new RecordFormatter(null, SerdeType.TEXT, SerdeType.TEXT, true).fields(record(null, null)))
                .containsEntry("key", null)
                .containsEntry("value", null);
    }

    private static String line(RecordFormatter text, ConsumerRecord<byte[], byte[]> record) {
        return new String(text.line(record), StandardCharsets.UTF_8);
    }

    private static ConsumerRecord<byte[], byte[]> record(String key, byte[] value) {
        return new ConsumerRecord<>(
                "orders",
                2,
                7,
                1_700_000_000_000L,
                TimestampType.CREATE_TIME,
                0,
                0,
                key == null ? null : key.getBytes(StandardCharsets.UTF_8),
                value,
                new RecordHeaders().add("trace", new byte[] {'x'}),
                Optional.empty());
    }
}
