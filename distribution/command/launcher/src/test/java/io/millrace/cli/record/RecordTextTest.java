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

class RecordTextTest {

    private static final byte[] NO_TEXT = {(byte) 0xff, 'a'};

    @ParameterizedTest
    @CsvSource(quoteCharacter = '"', value = {"%k=%v, k=é", "%t/%p/%o, orders/2/7", "%T, 1700000000000", "%h, trace=x", "100%% 'quoted', 100% 'quoted'", "a\\tb, a\tb",
        "%v\\n, é", "€ %v, € é"})
    void aFormatIsFilledIn(String format, String expected) {
        assertThat(line(new RecordText(format, Form.TEXT, Form.TEXT, false), record("k", "é".getBytes(StandardCharsets.UTF_8)))).isEqualTo(expected + "\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"%x", "%", "a\\", "\\q"})
    void aSignThatMeansNothingIsRefused(String format) {
        assertThatThrownBy(() -> new RecordText(format, Form.TEXT, Form.TEXT, false)).isInstanceOf(IllegalArgumentException.class).hasMessageContainingAll("%v value", format.substring(format.length() - 1));
    }

    @Test
    void withoutAFormatTheKeyStandsBeforeTheValue() {
        assertThat(line(new RecordText(null, Form.TEXT, Form.TEXT, false), record("k", new byte[] {'v'}))).isEqualTo("k\tv\n");
        assertThat(line(new RecordText(null, Form.TEXT, Form.TEXT, false), record(null, new byte[] {'v'}))).isEqualTo("v\n");
    }

    /** Records are untrusted: they must not clear the reader's screen. */
    @Test
    void aTerminalIsShownNoControlCharacters() {
        ConsumerRecord<byte[], byte[]> record = record(null, "\u001b[2J\n\u202etxt".getBytes(StandardCharsets.UTF_8));
        assertThat(line(new RecordText("%v", Form.TEXT, Form.TEXT, true), record)).isEqualTo("\\x1b[2J\\n\\u202etxt\n");
        assertThat(line(new RecordText("%v", Form.TEXT, Form.TEXT, false), record)).isEqualTo("\u001b[2J\n\u202etxt\n");
        assertThat(line(new RecordText("%v", Form.TEXT, Form.TEXT, true), record(null, NO_TEXT))).isEqualTo("\\xffa\n");
    }

    @Test
    void bytesThatAreNoTextAreOnesOwnBytesInAFile() {
        assertThat(new RecordText(null, Form.TEXT, Form.TEXT, false).line(record(null, NO_TEXT))).containsExactly(0xff, 'a', '\n');
    }

    @ParameterizedTest
    @CsvSource({"SHORT, -2", "INT, 70000", "LONG, -5000000000", "FLOAT, 0.1", "DOUBLE, 1.0E-300", "HEX, 00ff", "TEXT, é", "CONVERTER, {}"})
    void whatIsWrittenInAFormIsReadInIt(Form form, String text) {
        byte[] bytes = form.write(text.getBytes(StandardCharsets.UTF_8));
        assertThat(line(new RecordText("%v", Form.TEXT, form, false), record(null, bytes))).isEqualTo(text + "\n");
    }

    @ParameterizedTest
    @CsvSource({"SHORT, 70000", "LONG, 1.5", "DOUBLE, much", "HEX, abc"})
    void whatIsNotOfAFormIsRefusedByItsName(Form form, String text) {
        assertThatThrownBy(() -> form.write(text.getBytes(StandardCharsets.UTF_8))).isInstanceOf(IllegalArgumentException.class).hasMessage("'" + text + "' is not a valid " + form + " value");
    }

    @Test
    void numbersAreReadAsKafkasSerializersWriteThem() {
        assertThat(line(new RecordText("%v", Form.TEXT, Form.LONG, false), record(null, new byte[] {0, 0, 0, 0, 0, 0, 1, 2}))).isEqualTo("258\n");
        assertThat(line(new RecordText("%v", Form.TEXT, Form.HEX, false), record(null, NO_TEXT))).isEqualTo("ff61\n");
        assertThatThrownBy(() -> new RecordText("%v", Form.TEXT, Form.LONG, false).line(record(null, NO_TEXT))).hasMessageContainingAll("2 bytes", "long");
    }

    @Test
    void programsAreGivenEverythingAndBytesAsBase64() {
        assertThat(new RecordText(null, Form.TEXT, Form.TEXT, true).fields(record("k", NO_TEXT))).containsEntry("topic", "orders").containsEntry("partition", 2)
                .containsEntry("offset", 7L).containsEntry("key", "k").containsEntry("value_base64", "/2E=").doesNotContainKey("value");
        assertThat(new RecordText(null, Form.TEXT, Form.TEXT, true).fields(record(null, null))).containsEntry("key", null).containsEntry("value", null);
    }

    private static String line(RecordText text, ConsumerRecord<byte[], byte[]> record) {
        return new String(text.line(record), StandardCharsets.UTF_8);
    }

    private static ConsumerRecord<byte[], byte[]> record(String key, byte[] value) {
        return new ConsumerRecord<>("orders", 2, 7, 1_700_000_000_000L, TimestampType.CREATE_TIME, 0, 0, key == null ? null : key.getBytes(StandardCharsets.UTF_8), value,
                new RecordHeaders().add("trace", new byte[] {'x'}), Optional.empty());
    }
}
