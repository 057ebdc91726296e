package io.millrace.api.text;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Properties;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {

    private static final String TEXT = "# Größe – 表\r\nname=Žofie €\rnum.partitions=3\n";

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16BE", "UTF-16LE", "UTF-32BE", "UTF-32LE"})
    void everyEncodingOfUnicodeIsReadWithAMarkAndWithout(String encoding) {
        Charset charset = Charset.forName(encoding);
        assertThat(TextFile.of(TEXT.getBytes(charset))).isEqualTo(new TextFile(TEXT, true));
        assertThat(TextFile.of(('\uFEFF' + TEXT).getBytes(charset))).isEqualTo(new TextFile(TEXT, true));
    }

    @Test
    void everyCharacterOfWindows1252IsRead() {
        StringBuilder all = new StringBuilder();
        for (int code = 1; code < 256; code++) {
            // These five are not assigned.
            if (code != 0x81 && code != 0x8d && code != 0x8f && code != 0x90 && code != 0x9d) {
                all.append(new String(new byte[] {(byte) code}, Charset.forName("windows-1252")));
            }
        }
        assertThat(TextFile.of(all.toString().getBytes(Charset.forName("windows-1252")))).isEqualTo(new TextFile(all.toString(), false));
    }

    @Test
    void aPropertiesFileInLatin1GivesWhatKafkasLoaderGives() throws IOException {
        byte[] bytes = "# für alle\nowner=J\u00fcrgen\nkey\\ with\\:signs : C:\\\\new\\\n   folder \\u00e4\nempty\n".getBytes(StandardCharsets.ISO_8859_1);
        Properties kafkas = new Properties();
        kafkas.load(new ByteArrayInputStream(bytes));
        assertThat(TextFile.of(bytes).properties()).isEqualTo(kafkas).hasSize(3);
    }

    @Test
    void aLineOfAnotherEncodingSpoilsNoOther() throws IOException {
        byte[] comment = "# für\n".getBytes(StandardCharsets.ISO_8859_1);
        byte[] setting = "\uFEFFowner=Žofie\n".getBytes(StandardCharsets.UTF_8);
        byte[] joined = new byte[comment.length + setting.length];
        System.arraycopy(comment, 0, joined, 0, comment.length);
        System.arraycopy(setting, 0, joined, comment.length, setting.length);
        assertThat(TextFile.of(joined).content()).isEqualTo("# für\nowner=Žofie\n");
    }

    @Test
    void ofAKeyThatIsThereTwiceTheLastCounts() {
        assertThat(new TextFile("b=1\na=2\nb=3", true).properties()).containsExactly(entry("b", "3"), entry("a", "2"));
    }

    @Test
    void aWindowsPathThatLooksLikeAnEscapeIsNamedWithItsLine() {
        assertThatThrownBy(() -> new TextFile("# C:\\users\r\na=C:\\\\users\r\nb=C:\\users\\x\r\n", true).properties())
                .hasMessage("line 3: \\users\\x is not a valid escape; write a backslash as \\\\");
    }

    @Test
    void noBytesAreRefused() {
        Random random = new Random(7);
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = new byte[random.nextInt(12)];
            random.nextBytes(bytes);
            assertThat(TextFile.of(bytes).content()).isNotNull();
        }
    }

    @Test
    void aZeroInTheMiddleOfATextMakesItNoUtf16() {
        String damaged = "num.partitions=3\n" + "# a comment\n".repeat(3) + "\0";
        assertThat(TextFile.of(damaged.getBytes(StandardCharsets.US_ASCII)).content()).isEqualTo(damaged);
    }
}
