package io.millrace.sql.backend;

import io.millrace.api.broker.Access;
import io.millrace.api.log.LogReader;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.IndexReader;
import io.millrace.sql.catalog.KeyRange;
import io.millrace.sql.index.IndexCursor;
import io.millrace.sql.index.IndexLayout;
import io.millrace.sql.index.PendingRows;
import io.millrace.sql.index.VersionedRows;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.type.Column;
import java.util.List;
import java.util.function.Supplier;

/** The reads of one statement through one index. */
final class IndexScan implements IndexReader {

    /** A page of rows, as a rule. */
    private static final long BUFFER_BYTES = 16 << 10;

    private final Resources resources;
    private final Permissions permissions;
    private final Execution execution;
    private final TopicIndex index;
    private final int[] positions;
    private final Supplier<ReadSnapshot.Pin> pin;
    private final PendingRows uncommitted;
    private boolean hasAllColumns = true;
    private boolean opened;
    /** Null unless the index is acquired. */
    private List<Long> ends;

    private long unsettledBytes;

    /** @param pin gives null to read all that is committed; it is called once the statement has its snapshot */
    IndexScan(
            Resources resources,
            Permissions permissions,
            Execution execution,
            TopicIndex index,
            List<Column> columns,
            Supplier<ReadSnapshot.Pin> pin,
            PendingRows uncommitted) {
        this.resources = resources;
        this.permissions = permissions;
        this.execution = execution;
        this.index = index;
        this.positions = new int[columns.size()];
        for (int i = 0; i < positions.length; i++) {
            positions[i] = index.definition.columns().indexOf(columns.get(i));
            hasAllColumns &= positions[i] >= 0;
        }
        this.pin = pin;
        this.uncommitted = uncommitted;
    }

    @Override
    public boolean open() {
        if (!opened) {
            opened = true;
            ends = LogBackend.reporting(this::acquire);
            index.problem()
                    .ifPresent(problem -> execution.notice(
                            "index " + index.definition.index().name() + " is not used, because " + problem));
        }
        return ends != null;
    }

    private List<Long> acquire() {
        TopicIndex.Definition definition = index.definition;
        ReadSnapshot.Pin pinned = pin.get();
        // A commit returns before its marker is written, and a session must read its own writes.
        List<Long> wanted = pinned != null
                ? pinned.ends()
                : resources.indexes.ends(
                        definition,
                        definition.format().own()
                                ? LogReader.Isolation.READ_UNCOMMITTED
                                : LogReader.Isolation.READ_COMMITTED);
        if (!hasAllColumns
                || wanted.size() != definition.partitions()
                || (pinned != null
                        && pinned.table() != null
                        && !pinned.table().guard(definition.relation(), false).equals(definition.guard()))
                || !index.acquire(wanted, execution.cancellation())) {
            return null;
        }
        ends = wanted;
        execution.reserve(BUFFER_BYTES);
        permissions.keepRequiringRead(definition.format().topic(), execution.cancellation());
        for (int partition = 0; pinned != null && partition < wanted.size(); partition++) {
            if (!new ReadSnapshot(resources, execution)
                    .isIntact(definition.relation(), definition.format(), partition, wanted.get(partition))) {
                close();
                return null;
            }
        }
        return wanted;
    }

    @Override
    public Cursor read(List<KeyRange> ranges) {
        return new IndexCursor(index.layout, ranges, this::page, uncommitted).select(positions);
    }

    private VersionedRows.Page page(IndexLayout.Span span, int limit) {
        execution.cancellation().check();
        settle();
        VersionedRows.Page page = index.read(span, ends, limit, execution.cancellation());
        page.counts().keySet().forEach(item -> unsettledBytes += item.length);
        return page;
    }

    private void settle() {
        if (unsettledBytes > 0) {
            permissions.throttle(Access.Transfer.FETCH, unsettledBytes, execution.cancellation());
            unsettledBytes = 0;
        }
    }

    @Override
    public void close() {
        if (ends != null) {
            index.release(ends);
            ends = null;
            settle();
        }
    }
}
