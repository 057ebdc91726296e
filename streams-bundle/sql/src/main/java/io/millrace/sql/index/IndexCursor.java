package io.millrace.sql.index;

import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.KeyRange;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.BiFunction;

/** Reads ranges of an index page by page, together with the changes that the reader has not committed. */
public final class IndexCursor implements Cursor {

    private static final int FIRST_PAGE = 16;
    private static final int MAX_PAGE = 128;

    private final IndexLayout layout;
    private final BiFunction<IndexLayout.Span, Integer, VersionedRows.Page> pages;
    private final Deque<IndexLayout.Span> spans;
    private final NavigableMap<byte[], Long> pending = IndexLayout.newCounts();
    private NavigableMap<byte[], Long> page = Collections.emptyNavigableMap();
    private int limit = FIRST_PAGE;
    private Object[] row;
    private long copies;

    /** @param pages reads at most a number of items */
    public IndexCursor(
            IndexLayout layout,
            List<KeyRange> ranges,
            BiFunction<IndexLayout.Span, Integer, VersionedRows.Page> pages,
            PendingRows uncommitted) {
        this.layout = layout;
        this.pages = pages;
        this.spans = new ArrayDeque<>(layout.spans(ranges));
        if (!uncommitted.isEmpty()) {
            spans.forEach(span -> pending.putAll(uncommitted.items(layout).subMap(span.from(), span.to())));
        }
    }

    @Override
    public Object[] next() {
        while (copies == 0) {
            if (!page.isEmpty()) {
                Map.Entry<byte[], Long> entry = page.pollFirstEntry();
                row = IndexLayout.row(entry.getKey());
                copies = PendingRows.checked(entry.getValue());
            } else if (spans.isEmpty()) {
                return null;
            } else {
                readPage(spans.removeFirst());
            }
        }
        copies--;
        return row;
    }

    private void readPage(IndexLayout.Span span) {
        VersionedRows.Page read = pages.apply(span, limit);
        page = read.counts();
        pending.subMap(span.from(), read.to()).forEach((item, count) -> page.merge(item, count, Long::sum));
        if (!Arrays.equals(read.to(), span.to())) {
            spans.addFirst(layout.rest(span, read.to()));
            limit = MAX_PAGE;
        }
    }
}
