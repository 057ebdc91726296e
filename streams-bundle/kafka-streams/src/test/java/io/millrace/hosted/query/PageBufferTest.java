package io.millrace.hosted.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.hosted.query.PageBuffer.RawEntry;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;

class PageBufferTest {

    private static RawEntry entry(int valueBytes) {
        return new RawEntry(null, Bytes.wrap(new byte[0]), null, new byte[valueBytes]);
    }

    @Test
    void aPageThatIsFullOfBytesLeavesNoGap() {
        PageBuffer page = new PageBuffer("a", 10);
        page.offer("a", entry(1));
        page.offer("c", entry(3 << 20));
        page.offer("b", entry(3 << 20));

        assertThat(page.offer("d", entry(1))).isFalse();
        assertThat(page.entries()).containsOnlyKeys("b");
        assertThat(page.hasMore()).isTrue();
    }

    @Test
    void cursorsSortAsTheirKeysDo() {
        List<Bytes> keys = Stream.of(new byte[0], new byte[] {0}, new byte[] {0, 0}, new byte[] {1}, new byte[] {-1})
                .map(Bytes::wrap)
                .sorted()
                .toList();

        List<String> cursors = keys.stream().map(key -> Cursor.of(key, 255)).toList();

        assertThat(cursors).isSorted();
        assertThat(cursors.stream().map(Cursor::key)).isEqualTo(keys);
    }
}
