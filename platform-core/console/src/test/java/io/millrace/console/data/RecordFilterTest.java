package io.millrace.console.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.millrace.caller.Json;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class RecordFilterTest {

    private static boolean finds(String text, String stored) {
        return new RecordFilter("", text).matchesText(stored.getBytes(StandardCharsets.UTF_8));
    }

    private static boolean isKey(String key, String stored) {
        return new RecordFilter(key, "").matchesKey(stored.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void textIsFoundDespiteJsonEscapes() {
        assertThat(finds("Zürich", "{\"city\": \"Z\\u00fcrich\"}")).as("Python").isTrue();
        assertThat(finds("😀", "\"\\ud83d\\ude00\"")).as("a surrogate pair").isTrue();
        assertThat(finds("https://a/b", "\"https:\\/\\/a\\/b\"")).as("PHP").isTrue();
        assertThat(finds("a<b&c", "\"a\\u003cb\\u0026c\"")).as("Go").isTrue();
        assertThat(finds("Zürich", "{\"doc\":\"{\\\"city\\\":\\\"Z\\\\u00fcrich\\\"}\"}"))
                .as("JSON in a string")
                .isTrue();
        assertThat(finds("Z\\u00fcrich", "\"Z\\u00fcrich\""))
                .as("the escape itself")
                .isTrue();
        assertThat(finds("Zurich", "\"Z\\u00fcrich\"")).isFalse();
        assertThat(finds("x", "\\u00 \\uzzzz \\")).as("broken escapes").isFalse();
    }

    @Test
    void textIsFoundInAnyCaseAndEitherUnicodeForm() {
        assertThat(finds("zürich", "\"Z\\u00dcRICH\"")).isTrue();
        assertThat(finds("STRASSE", "Straße")).isTrue();
        assertThat(finds("οδος", "ΟΔΟΣΤΡΩΜΑ")).isTrue();
        assertThat(finds("istanbul", "İstanbul")).isTrue();
        assertThat(finds("Zürich", "Zu\u0308rich")).isTrue();
    }

    @Test
    void aFieldCopiedFromIndentedJsonIsFoundWithOtherWhitespace() {
        assertThat(finds("\"city\": \"New York\"", "{\"city\":\"New York\"}")).isTrue();
        assertThat(finds("\"city\":\"New York\"", "{\"city\" : \"New York\"}")).isTrue();
        assertThat(finds("\"city\": \"NewYork\"", "{\"city\":\"New York\"}")).isFalse();
    }

    @Test
    void textIsFoundInHeadersAndAmongBinaryData() {
        RecordHeaders headers = new RecordHeaders();
        headers.add("empty", null).add("traceparent", "00-4BF9".getBytes(StandardCharsets.UTF_8));
        assertThat(new RecordFilter("", "4bf9").matchesText(headers)).isTrue();
        assertThat(new RecordFilter("", "traceparent").matchesText(headers)).isTrue();
        assertThat(new RecordFilter("", "null").matchesText(headers)).isFalse();
        assertThat(new RecordFilter("", "ab").matchesText(new byte[] {0, (byte) 0xe2, 'a', 'b', (byte) 0xff}))
                .isTrue();
        assertThat(new RecordFilter("", "ab").matchesText((byte[]) null)).isFalse();
    }

    @Test
    void everyPartOfAStringIsFoundHoweverJacksonEscapesIt() throws Exception {
        Random random = new Random(Seed.get());
        int[] alphabet = "aZ \"\\/\n\tüß€😀u0:{}".codePoints().toArray();
        for (int round = 0; round < 500; round++) {
            int[] letters = random.ints(1 + random.nextInt(20), 0, alphabet.length)
                    .map(i -> alphabet[i])
                    .toArray();
            int from = random.nextInt(letters.length);
            String part = new String(letters, from, 1 + random.nextInt(letters.length - from));
            String json = Json.MAPPER
                    .writer()
                    .with(JsonWriteFeature.ESCAPE_NON_ASCII)
                    .writeValueAsString(Map.of("f", new String(letters, 0, letters.length)));
            assertThat(finds(part, json)).as("%s in %s", part, json).isTrue();
        }
    }

    @Test
    void aKeyMatchIsExactAndCaseSensitive() {
        assertThat(isKey("c1", "c1")).isTrue();
        assertThat(isKey("c1", "c10")).isFalse();
        assertThat(isKey("c1", "C1")).isFalse();
        assertThat(isKey("c1", "c1 ")).isFalse();
        assertThat(isKey("c1", "\"c10\"")).isFalse();
        assertThat(isKey("1", "{\"id\":1}")).isFalse();
        assertThat(new RecordFilter("c1", "").matchesKey(null)).isFalse();
        assertThat(new RecordFilter("", "").matchesKey(null)).isTrue();
    }

    @Test
    void aKeyMatchesAsTheConsoleShowsIt() {
        assertThat(isKey("c1", "\"c1\"")).isTrue();
        assertThat(isKey("Zürich", "\"Z\\u00fcrich\"")).isTrue();
        assertThat(isKey("{ \"id\": 1 }", "{\"id\":1}")).isTrue();
        assertThat(new RecordFilter("42", "").matchesKey(new LongSerializer().serialize("", 42L)))
                .isTrue();
        assertThat(new RecordFilter("-42", "").matchesKey(new IntegerSerializer().serialize("", -42)))
                .isTrue();
        assertThat(new RecordFilter("4", "").matchesKey(new LongSerializer().serialize("", 42L)))
                .isFalse();
    }
}
