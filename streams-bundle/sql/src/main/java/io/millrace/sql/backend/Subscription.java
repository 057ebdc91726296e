package io.millrace.sql.backend;

import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.operator.Operator;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/** The rows of a relation, and then its changes until the statement is cancelled. An update is a - and then a +. */
final class Subscription implements Cursor {

    private static final long WAIT_MILLIS = 200;
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Resources resources;
    private final Permissions permissions;
    private final String topic;
    private final Optional<String> topicId;
    private final boolean withSnapshot;
    private final Cancellation cancellation;
    private final TopicScan scan;
    private final Queue<Object[]> changes = new ArrayDeque<>();

    /** Null during the snapshot. */
    private List<TopicScan.Part> parts;

    private long checkedAt = System.nanoTime();

    Subscription(
            Resources resources,
            Permissions permissions,
            TopicFormat format,
            Command.Subscribe command,
            Execution execution) {
        this.resources = resources;
        this.permissions = permissions;
        this.topic = format.topic();
        this.topicId = resources.topics.id(topic);
        this.withSnapshot = Options.of(command.options(), "snapshot").isOnByDefault("snapshot");
        this.cancellation = execution.cancellation();
        this.scan = new TopicScan(
                resources, permissions, format, command.relation().visibleColumns(), List.of(), execution);
    }

    static List<Column> columns(Relation relation) {
        return Exprs.concat(List.of(new Column("_change", SqlType.TEXT)), relation.visibleColumns());
    }

    private void add(Object[] row, long weight) {
        Object[] change = new Object[row.length + 1];
        change[0] = weight > 0 ? "+" : "-";
        System.arraycopy(row, 0, change, 1, row.length);
        changes.add(change);
    }

    @Override
    public boolean ready() {
        while (parts == null && changes.isEmpty()) {
            Object[] row = scan.next();
            if (row == null) {
                parts = scan.follow(this::add);
            } else if (withSnapshot) {
                add(row, 1);
            }
        }
        return !changes.isEmpty();
    }

    @Override
    public Object[] next() {
        while (!ready()) {
            check();
            for (TopicScan.Part part : parts) {
                // Only an idle subscription waits, for each partition in turn.
                if (part.reader()
                        .await(Duration.ofMillis(
                                changes.isEmpty()
                                        ? Math.max(
                                                1, (parts.size() == 1 ? WAIT_MILLIS : WAIT_MILLIS / 4) / parts.size())
                                        : 0))) {
                    long end = part.reader().stableOffset();
                    boolean more = true;
                    while (more && changes.size() < Operator.BATCH) {
                        more = scan.read(part, end);
                    }
                }
            }
            scan.requireNoBadRows();
        }
        return changes.poll();
    }

    private void check() {
        cancellation.check();
        if (System.nanoTime() - checkedAt > CHECK_NANOS) {
            checkedAt = System.nanoTime();
            permissions.require(Permissions.Action.READ, topic);
            if (!resources.topics.id(topic).equals(topicId) || resources.topics.partitions(topic) != parts.size()) {
                throw SqlState.UNDEFINED_TABLE.error("topic \"" + topic + "\" was deleted or has new partitions");
            }
        }
    }

    @Override
    public void close() {
        scan.close();
    }
}
