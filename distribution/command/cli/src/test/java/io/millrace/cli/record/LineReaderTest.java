package io.millrace.cli.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LineReaderTest {

    @Test
    void stripsLineEndingsAndTheByteOrderMark() throws IOException {
        assertThat(read("\ufeffa\r\n\r\nb\rc\nlast", 100)).containsExactly("a", "", "b\rc", "last");
        assertThat(read("one\n", 100)).containsExactly("one");
        assertThat(read("", 100)).isEmpty();
    }

    @Test
    void bytesAreNotDecoded() throws IOException {
        LineReader lines =
                new LineReader(new ByteArrayInputStream(new byte[] {(byte) 0xff, 0, (byte) 0xe4, '\n', 1}), 100);
        assertThat(lines.next()).containsExactly(0xff, 0, 0xe4);
        assertThat(lines.next()).containsExactly(1);
        assertThat(lines.next()).isNull();
    }

    @Test
    void rejectsALineOverTheLimitWithItsNumber() {
        assertThatThrownBy(() -> read("short\n" + "x".repeat(11), 10))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("line 2");
    }

    /** Lines end inside, at the edge of, and between the chunks that a pipe delivers. */
    @Test
    void readsRandomLinesFromRandomChunks() throws IOException {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            List<byte[]> expected = new ArrayList<>();
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            for (int i = random.nextInt(1, 20); i > 0; i--) {
                byte[] line = new byte[random.nextInt(4) == 0 ? random.nextInt(200_000) : random.nextInt(20)];
                for (int at = 0; at < line.length; at++) {
                    line[at] = (byte) random.nextInt('a', 'z');
                }
                expected.add(line);
                all.writeBytes(line);
                all.write('\n');
            }
            LineReader lines = new LineReader(chunked(all.toByteArray(), random), 1 << 20);
            List<byte[]> found = new ArrayList<>();
            for (byte[] line = lines.next(); line != null; line = lines.next()) {
                found.add(line);
            }
            assertThat(found.toArray(byte[][]::new)).as("seed " + seed).isDeepEqualTo(expected.toArray(byte[][]::new));
            assertThat(lines.number()).isEqualTo(expected.size());
        }
    }

    private static InputStream chunked(byte[] bytes, Random random) {
        return new ByteArrayInputStream(bytes) {
            @Override
            public synchronized int read(byte[] into, int offset, int length) {
                return super.read(into, offset, random.nextInt(1, length + 1));
            }
        };
    }

    private static List<String> read(String text, int limit) throws IOException {
        LineReader lines = new LineReader(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)), limit);
        List<String> found = new ArrayList<>();
        for (byte[] line = lines.next(); line != null; line = lines.next()) {
            found.add(new String(line, StandardCharsets.UTF_8));
        }
        return found;
    }
}
