package io.millrace.sql.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class JsonBytesTest {

    @Test
    void everyByteIsRecognizedAtEveryPosition() {
        for (int value = 0; value < 256; value++) {
            boolean delimits = value == '"' || value == '\\';
            for (int position = 0; position < 11; position++) {
                byte[] bytes = new byte[11];
                // It differs from a quote in the lowest bit, so a borrow from its neighbor would mark it.
                Arrays.fill(bytes, (byte) '#');
                bytes[position] = (byte) value;

                assertThat(JsonBytes.nextQuoteOrBackslash(bytes, 0, 11)).isEqualTo(delimits ? position : 11);
                assertThat(JsonBytes.needsEscapes(bytes)).isEqualTo(delimits || value < ' ');
                assertThat(JsonBytes.isPlain(bytes, 0, 11)).isEqualTo(!delimits && value >= ' ' && value < 128);
                assertThat(JsonBytes.isPlain(bytes, 0, position)).isTrue();
                boolean endsLiteral = value <= ' ' || value > 127 || value == ',' || value == '}';
                assertThat(JsonBytes.endOfLiteral(bytes, 0, 11)).isEqualTo(endsLiteral ? position : 11);
                assertThat(JsonBytes.endOfLiteral(bytes, 0, 3)).isEqualTo(endsLiteral ? Math.min(position, 3) : 3);
                for (int length : List.of(3, 10)) {
                    byte[] prefix = "#".repeat(length).getBytes(UTF_8);
                    assertThat(JsonBytes.startsWith(bytes, 0, 11, prefix))
                            .isEqualTo(value == '#' || position >= length);
                    assertThat(JsonBytes.startsWith(bytes, 0, length - 1, prefix))
                            .isFalse();
                }
            }
        }
    }

    @Test
    void aCutRecordIsMalformedWhateverFollowsIt() {
        JsonMembers members = new JsonMembers(List.of("a"));
        byte[] json = "{\"a\": 12,\"long name\":\"some text\"}        ".getBytes(UTF_8);
        int end = json.length - Long.BYTES;
        for (int cut = 0; cut < end; cut++) {
            members.scan(json, 0, end);
            int limit = cut;

            assertThatThrownBy(() -> members.scan(json, 0, limit)).hasMessage("it is not a JSON object");
        }
    }

    @Test
    void membersAreFoundWhenTheirOrderChangesBetweenRecords() {
        JsonMembers members = new JsonMembers(List.of("a", "b"));
        for (String text : List.of(
                "{\"a\":1,\"b\":\"an escaped \\\" and \\\\\"}",
                "{\"b\":2,\"a\":1}",
                "{\"ab\":\"\\\\\\\"}\",\"\\u0061\":1}",
                "{\"a\": 1}",
                "{\"a\":  1 }",
                "{\"a\" :1}",
                "{\"a\":1}")) {
            byte[] json = text.getBytes(UTF_8);
            members.scan(json, 0, json.length);

            assertThat(text.substring(members.start(0), members.end(0))).isEqualTo("1");
            assertThat(members.start(1) >= 0).isEqualTo(text.contains("\"b\""));
        }
    }
}
