package io.millrace.sql.backend;

import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.epoch.Timeline;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.platform.Node;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.Values;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The rows of a relation, and then its changes until the statement is cancelled. An update is a - and then a +. */
final class Subscription implements Cursor {

    private static final long WAIT_MILLIS = 200;
    private static final long POLLS_PER_SILENCE = 20;
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Resources resources;
    private final String topic;
    private final Optional<String> topicId;
    private final boolean withSnapshot;
    private final boolean withProgress;
    /** Otherwise a batch ends at the stable offsets, which for a table are between two statements. */
    private final boolean followsEpochs;

    private final Cancellation cancellation;
    private final Consumer<String> notices;
    private final TopicScan scan;
    private final Queue<Object[]> changes = new ArrayDeque<>();

    /** Null during the snapshot. */
    private List<TopicScan.Part> parts;

    /** Where the batch ends, or the last one did. */
    private List<Long> ends;
    /** The partitions before this one have reached their ends. */
    private int index;

    private boolean paused;
    private boolean inBatch;
    private boolean changed = true;
    private long checkedAt = System.nanoTime();
    private long receivedAt = checkedAt;

    Subscription(Resources resources, TopicScan scan, Command.Subscribe command, Execution execution) {
        this.resources = resources;
        this.topic = scan.target.format().topic();
        this.topicId = resources.topics.id(topic);
        Options options = Options.of(command.options(), "snapshot", "progress");
        this.withSnapshot = options.isOnByDefault("snapshot");
        this.withProgress = options.choice("progress", "false", "true").equals("true");
        boolean transactional = resources.epochs().covers(resources.catalog.read(), scan.target.name());
        if (withProgress && !transactional) {
            throw SqlState.INVALID_PARAMETER_VALUE.error(
                    "option progress needs a table, a database source or a transactional view");
        }
        this.followsEpochs = transactional && command.relation().kind() != Relation.Kind.TABLE;
        this.cancellation = execution.cancellation();
        this.notices = execution::notice;
        this.scan = scan;
        this.paused = isPaused();
    }

    static List<Column> columns(Relation relation) {
        return Exprs.concat(List.of(new Column("_change", SqlType.TEXT)), relation.visibleColumns());
    }

    private void add(Object[] row, long weight) {
        Object[] change = new Object[row.length + 1];
        change[0] = weight > 0 ? "+" : "-";
        System.arraycopy(row, 0, change, 1, row.length);
        enqueue(change);
        changed = true;
    }

    /** One record can cause many changes, as a TRUNCATE does. */
    private void enqueue(Object[] change) {
        scan.account.hold(Values.size(change));
        changes.add(change);
    }

    @Override
    public boolean ready() {
        while (parts == null && changes.isEmpty()) {
            Object[] row = scan.next();
            if (row == null) {
                parts = scan.follow(this::add);
                ends = Exprs.map(parts, TopicScan.Part::end);
                endBatch();
            } else if (withSnapshot) {
                add(row, 1);
            }
        }
        try {
            while (inBatch && changes.isEmpty()) {
                if (index < parts.size()) {
                    index += scan.read(parts.get(index), ends.get(index)) ? 0 : 1;
                } else {
                    endBatch();
                }
            }
        } catch (SqlException e) {
            boolean misfit =
                    e.state() == SqlState.DATATYPE_MISMATCH || e.state() == SqlState.NUMERIC_VALUE_OUT_OF_RANGE;
            throw misfit && followsEpochs ? subscribedColumns().change().orElse(e) : e;
        }
        return !changes.isEmpty();
    }

    private SubscribedColumns subscribedColumns() {
        return new SubscribedColumns(scan.target, LogBackend.reporting(resources.catalog::read));
    }

    private void endBatch() {
        inBatch = false;
        scan.requireNoBadRows();
        // After compaction, only a later batch completes the rows of a slow client.
        if (withProgress
                && changed
                && parts.stream()
                        .allMatch(part -> resources
                                .epochs()
                                .isIntact(scan.target.format(), part.number(), ends.get(part.number())))) {
            Object[] progress = new Object[scan.target.columns().size() + 1];
            progress[0] = "=";
            enqueue(progress);
            changed = false;
        }
    }

    @Override
    public Object[] next() {
        while (!ready()) {
            check();
            List<Long> next = LogBackend.reporting(() -> followsEpochs ? awaitEpoch() : awaitRecords());
            if (isLater(next)) {
                // These may be the end offsets of a recreated topic.
                requireSameTopic();
            }
            if (scan.followSchema(next.getFirst()) && isLater(next)) {
                if (followsEpochs && scan.target.format().own()) {
                    // The catalog has the types of a rebuilt view before the topic has its rows.
                    scan.use(subscribedColumns().widened());
                }
                ends = next;
                index = 0;
                inBatch = true;
            } else if (isLater(next)) {
                Node.pause(WAIT_MILLIS);
            }
        }
        if (parts != null) {
            check();
        }
        scan.account.hold(-Values.size(changes.element()));
        return changes.remove();
    }

    private boolean isLater(List<Long> next) {
        return next.size() == ends.size() && IntStream.range(0, ends.size()).anyMatch(i -> next.get(i) > ends.get(i));
    }

    private List<Long> awaitEpoch() {
        Timeline timeline = resources.log.timeline();
        List<String> id = topicId.stream().toList();
        Supplier<List<Long>> latest = () -> timeline.latest(id)
                .map(snapshot -> snapshot.ends().get(id.getFirst()))
                .orElse(ends);
        Thread thread = Thread.currentThread();
        Runnable wakeup = () -> LockSupport.unpark(thread);
        timeline.listen(wakeup, id);
        try {
            if (!isLater(latest.get())) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS));
            }
            if (thread.isInterrupted()) {
                throw Node.interrupted(new InterruptedException());
            }
            return latest.get();
        } finally {
            timeline.unlisten(wakeup);
        }
    }

    /**
     * A reader waits for one partition only, so the others are polled. That happens more rarely as the topic stays
     * silent, or many idle subscriptions would keep the processors busy.
     */
    private List<Long> awaitRecords() {
        long silence = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - receivedAt);
        Duration wait = Duration.ofMillis(
                parts.size() == 1 ? WAIT_MILLIS : Math.clamp(silence / POLLS_PER_SILENCE, 1, WAIT_MILLIS));
        List<Long> next = new ArrayList<>(ends);
        for (TopicScan.Part part : parts) {
            if (part.reader().await(wait)) {
                next.set(part.number(), part.reader().stableOffset());
                receivedAt = System.nanoTime();
            }
            wait = Duration.ZERO;
        }
        return next;
    }

    private void check() {
        cancellation.check();
        if (System.nanoTime() - checkedAt > CHECK_NANOS) {
            checkedAt = System.nanoTime();
            requireSameTopic();
            if (paused != LogBackend.reporting(this::isPaused)) {
                paused = !paused;
                notices.accept(scan.target.name()
                        + (paused ? " may be stale from here on; it or one of its inputs is paused" : " is resumed"));
            }
        }
    }

    private void requireSameTopic() {
        if (!resources.topics.id(topic).equals(topicId) || resources.topics.partitions(topic) != parts.size()) {
            throw SqlState.UNDEFINED_TABLE.error("topic \"" + topic + "\" was deleted or has new partitions");
        }
    }

    private boolean isPaused() {
        Catalog catalog = resources.catalog.read();
        return catalog.topicOwner(topic).flatMap(catalog::pausedInput).isPresent();
    }

    @Override
    public void close() {
        scan.close();
    }
}
