package io.millrace.api.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.text.LineReader.Mode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LineReaderTest {

    @Test
    void eachModeHasItsLineEnds() throws IOException {
        byte[] input = "\ufeffa\r\n\r\nb\rc\ufeff\n\ufeff\ufefflast".getBytes(UTF_8);
        assertThat(read(input, Mode.TEXT)).containsExactly("a", "", "b", "c\ufeff", "last");
        assertThat(read(input, Mode.RECORDS)).containsExactly("a", "", "b\rc\ufeff", "last");
        assertThat(read(input, Mode.BINARY)).containsExactly("a", "", "b\rc\ufeff", "\ufeff\ufefflast");
        assertThat(read(new byte[0], Mode.TEXT)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "\nid\n", "1\n2\n", "表,上\r\n名,2\r\n", "日本語のテキスト\r\n二行目です\r\n", "Имя;1\n", "Žofie\n"})
    void shortOrNonLatinUtf16IsDetectedWithoutAMark(String text) throws IOException {
        assertThat(read(text.getBytes(UTF_16LE), Mode.TEXT))
                .isEqualTo(text.lines().toList());
        assertThat(read(text.getBytes(UTF_16BE), Mode.TEXT))
                .isEqualTo(text.lines().toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"a\0b\nc\0d\n", "ke\0\n", "ke\0\nkf\0v\n", "\0\0\0\0\1{}\n", "\0\0\0\0\0\0\0A\n"})
    void recordsWithZeroBytesAreNotUtf16(String records) throws IOException {
        assertThat(read(records.getBytes(UTF_8), Mode.RECORDS))
                .isEqualTo(records.lines().toList());
    }

    @Test
    void otherEncodingsAreRefusedWithFileLineAndFix(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("a.sql");
        byte[] utf8 = "one\rtwo\r\n".getBytes(UTF_8);
        byte[] utf16 = "\ufeffone\rtwo\r\n".getBytes(UTF_16LE);
        for (byte[][] parts : new byte[][][] {
            {utf8, "Z\u00fcrich\n".getBytes(ISO_8859_1)},
            {utf8, utf16},
            {utf8, "three\n".getBytes(UTF_16LE)},
            {utf16, "three\n".getBytes(UTF_8)},
            {utf16, "\ufeff\u00e4b".getBytes(UTF_8)},
            {utf16, "\ufeffthree\n".getBytes(UTF_16BE)},
            {utf16, {'a'}}
        }) {
            Files.write(file, new SequenceInputStream(stream(parts[0]), stream(parts[1])).readAllBytes());
            assertThatThrownBy(() -> TextFile.readUnicode(file))
                    .hasMessageContainingAll(file + ": line 3 ", "as UTF-8");
        }
    }

    @Test
    void aPropertyThatWasAppendedInUtf16IsNotIgnored() {
        byte[] file = ("a=1\n" + new String("b=2\r\n".getBytes(UTF_16LE), ISO_8859_1)).getBytes(ISO_8859_1);
        assertThatThrownBy(() -> TextFile.of(file).properties()).hasMessageContainingAll("line 2 ", "as UTF-8");
    }

    @Test
    void rejectsALineOverTheLimitWithItsNumber() throws IOException {
        LineReader lines = new LineReader(stream("0123456789\n0123456789a".getBytes(UTF_8)), null, Mode.TEXT, 10);
        assertThat(lines.next().bytes()).hasSize(10);
        assertThatThrownBy(lines::next).isInstanceOf(IOException.class).hasMessageContaining("line 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aLineIsReturnedWithoutWaitingForTheNext(String encoding) throws IOException {
        InputStream idlePipe = new InputStream() {
            @Override
            public int read() {
                throw new AssertionError("would block");
            }

            @Override
            public int read(byte[] into, int offset, int length) {
                return read();
            }
        };
        InputStream input = new SequenceInputStream(stream("first\r\n".getBytes(encoding)), idlePipe);
        LineReader lines = new LineReader(input, null, Mode.RECORDS, 100);
        assertThat(lines.next().text()).isEqualTo("first");
        assertThat(lines.wouldBlock()).isTrue();
    }

    /** Characters, marks and line ends fall inside and between the chunks that a pipe delivers. */
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void randomLinesFromRandomChunksAddUpToTheInput(String encoding) throws IOException {
        Random random = new Random(1);
        for (int round = 0; round < 20; round++) {
            List<String> expected = new ArrayList<>(List.of("first\n"));
            for (int i = random.nextInt(20); i > 0; i--) {
                expected.add("\ufeff".repeat(random.nextInt(3))
                        + "a\u010a\ud83d\ude00\ufeff\u0a0d".repeat(1 + random.nextInt(i % 4 == 0 ? 20_000 : 3))
                        + List.of("\n", "\r", "\r\n").get(random.nextInt(3)));
            }
            LineReader lines = new LineReader(
                    new ByteArrayInputStream(String.join("", expected).getBytes(Charset.forName(encoding))) {
                        @Override
                        public synchronized int read(byte[] into, int offset, int length) {
                            return super.read(into, offset, random.nextBoolean() ? 1 : random.nextInt(1, length + 1));
                        }
                    });
            List<String> found = new ArrayList<>();
            for (Line line = lines.next(); line != null; line = lines.next()) {
                found.add(line.marks() + line.text() + line.end());
                assertThat(line.number()).isEqualTo(found.size());
            }
            assertThat(found).as("round " + round).isEqualTo(expected);
        }
    }

    private static InputStream stream(byte[] bytes) {
        return new ByteArrayInputStream(bytes);
    }

    private static List<String> read(byte[] input, Mode mode) throws IOException {
        LineReader lines = new LineReader(stream(input), null, mode, 100);
        List<String> found = new ArrayList<>();
        for (Line line = lines.next(); line != null; line = lines.next()) {
            found.add(line.lenientText());
        }
        return found;
    }
}
