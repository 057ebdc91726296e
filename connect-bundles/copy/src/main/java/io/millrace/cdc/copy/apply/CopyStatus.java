package io.millrace.cdc.copy.apply;

import io.millrace.cdc.copy.plan.SourceTable;
import io.millrace.database.sql.TableName;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a running copy reports about its tables and its progress. Written by the applier's thread, read by all. */
public final class CopyStatus {

    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);

    /** @param settled whether no job is running or needed */
    private record View(List<TableStatus> tables, boolean settled, String attachError) {}

    private final SchemaWatch watch;
    private final BooleanSupplier copying;
    private final LongSupplier committed;
    private final AtomicInteger gaps = new AtomicInteger();
    private final AtomicInteger unsettled = new AtomicInteger();
    private volatile View view = new View(List.of(), false, null);
    private volatile long progressNanos = System.nanoTime();
    private volatile List<String> cutoverWarnings;
    private volatile Set<String> layouts = Set.of();
    private volatile Map<String, SourceTable> definitions = Map.of();

    /**
     * @param copying whether changes are still applied
     * @param committed the position that the target has reached
     */
    CopyStatus(SchemaWatch watch, BooleanSupplier copying, LongSupplier committed) {
        this.watch = watch;
        this.copying = copying;
        this.committed = committed;
    }

    void publish(Collection<TableCopy> tables, long generation, Scheduler scheduler) {
        publishLayouts(tables);
        SchemaWatch.Catalog catalog = watch.catalog();
        List<TableStatus> statuses = tables.stream()
                .map(table -> table.status(
                        generation,
                        catalog == null ? 0 : catalog.estimatedRows().getOrDefault(table.id, 0L)))
                .sorted(Comparator.comparing(status -> status.name().toString()))
                .toList();
        view = new View(
                statuses,
                scheduler.isAttached() && statuses.stream().allMatch(TableStatus::isSettled),
                scheduler.attachError());
        if (!view.settled()) {
            unsettled.incrementAndGet();
        }
    }

    void publishLayouts(Collection<TableCopy> tables) {
        definitions = tables.stream()
                .filter(table -> table.plan != null)
                .collect(Collectors.toUnmodifiableMap(table -> table.id, table -> table.plan.source()));
        layouts = tables.stream()
                .filter(table -> table.plan != null)
                .map(table -> table.plan.layout())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the layouts of the tables in the target. */
    public Set<String> layouts() {
        return layouts;
    }

    /** Returns the definitions that the tables in the target follow, by id. */
    public Map<String, SourceTable> definitions() {
        return definitions;
    }

    void cutOver(List<String> warnings) {
        cutoverWarnings = warnings;
    }

    /** Empty while changes are applied. */
    Optional<List<String>> cutoverWarnings() {
        return Optional.ofNullable(cutoverWarnings);
    }

    void progressed() {
        progressNanos = System.nanoTime();
    }

    /** Counts the gaps in the topic since all tables last received changes. */
    void restarted(boolean afterGap) {
        gaps.updateAndGet(count -> afterGap ? count + 1 : 0);
    }

    void continued() {
        if (view.settled()) {
            gaps.set(0);
        }
    }

    /** Returns a value that changes with the source's schema, and whenever a table of the target was rebuilt. */
    Object schemaVersion() {
        List<TableStatus> tables = view.tables();
        return List.of(
                String.valueOf(watch.version()),
                tables.size(),
                tables.stream().mapToLong(status -> status.table().resets.get()).sum(),
                unsettled.get());
    }

    List<TableName> streamingTargets() {
        return view.tables().stream()
                .filter(table -> table.state() == TableStatus.State.STREAMING)
                .map(TableStatus::target)
                .toList();
    }

    String attachError() {
        return view.attachError();
    }

    /** Whether every table has its snapshot and its current schema, or has failed. */
    public boolean isSettled() {
        return view.settled();
    }

    public Duration lag() {
        return copying.getAsBoolean() ? watch.lag(committed.getAsLong()) : Duration.ZERO;
    }

    public List<Map<String, Object>> tables() {
        return view.tables().stream()
                .map(table -> table.toJson(!copying.getAsBoolean()))
                .toList();
    }

    /** Returns the rows of all snapshots and the changes applied since. */
    public long writtenRows() {
        return view.tables().stream()
                .mapToLong(table -> table.copiedRows() + table.changes())
                .sum();
    }

    /** Returns the problems that affect the copy as a whole. */
    public List<String> problems() {
        boolean stalled =
                lag().compareTo(STALL_TIMEOUT) > 0 && System.nanoTime() - progressNanos > STALL_TIMEOUT.toNanos();
        return !copying.getAsBoolean()
                ? List.of()
                : Stream.of(
                                watch.error(STALL_TIMEOUT),
                                view.attachError(),
                                stalledSnapshots(),
                                gaps.get() > 1
                                        ? "the topic repeatedly deleted changes before they were applied; raise the"
                                                + " topic's retention.ms above the duration of the longest snapshot"
                                        : null,
                                stalled
                                        ? "no progress for " + lag().toSeconds()
                                                + " s although the source has changed; check both servers for locks"
                                                + " and long transactions"
                                        : null)
                        .filter(Objects::nonNull)
                        .toList();
    }

    private String stalledSnapshots() {
        String names = view.tables().stream()
                .filter(status -> status.table().isStalled(System.nanoTime(), STALL_TIMEOUT))
                .map(status -> status.name().toString())
                .collect(Collectors.joining(", "));
        return names.isEmpty()
                ? null
                : "the snapshot of " + names + " has copied no rows for " + STALL_TIMEOUT.toSeconds()
                        + " s; check both servers for locks and long transactions";
    }

    /** Returns the number of tables that have failed or have rejected rows. */
    public long incompleteTables() {
        return !copying.getAsBoolean()
                ? 0
                : view.tables().stream().filter(table -> table.error() != null).count();
    }
}
