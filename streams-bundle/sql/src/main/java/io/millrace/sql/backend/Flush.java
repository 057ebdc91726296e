package io.millrace.sql.backend;

import io.millrace.api.log.LogReader;
import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.database.SourceDatabase;
import io.millrace.sql.epoch.EpochRecord;
import io.millrace.sql.epoch.Snapshot;
import io.millrace.sql.epoch.Ticks;
import io.millrace.sql.epoch.Timeline;
import io.millrace.sql.job.ViewJob;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.metastore.Replacement;
import io.millrace.sql.operator.Problems;
import io.millrace.sql.platform.Node;
import io.millrace.sql.platform.PartitionReader;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.source.SourceServer;
import io.millrace.sql.source.SourceTable;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;

/**
 * Waits until everything that was committed before it is in the views. It follows the data: from each database to its
 * topics, and then through each stage of each job, whose committed offsets must reach the end of its inputs. A
 * transactional view must reach the epoch instead.
 */
record Flush(Resources resources, Permissions permissions, Execution execution) {

    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_PAUSE_MILLIS = 50;

    /** A job or connector that starts, or waits for a topic that was just created, is reported as missing or waiting at first. */
    private static final int FAILED_CHECKS = 5;

    Result all() {
        Catalog catalog = resources.catalog.read();
        flush(catalog, readable(catalog.all()));
        return Result.done("FLUSH");
    }

    /** Waits for the objects that write the topics. */
    void topics(Set<String> topics) {
        Catalog catalog = resources.catalog.read();
        flush(
                catalog,
                topics.stream()
                        .flatMap(topic -> catalog.topicOwner(topic).stream())
                        .distinct()
                        .toList());
    }

    private List<CatalogEntry> readable(List<CatalogEntry> entries) {
        return entries.stream()
                .filter(entry -> entry.status() == CatalogEntry.Status.READY && Listings.mayRead(permissions, entry))
                .toList();
    }

    void created(RelationName name) {
        Catalog catalog = resources.catalog.read();
        flushOrTell(
                catalog,
                catalog.owner(name).stream().toList(),
                "materialized view " + name + " is created, but not complete yet: ");
    }

    /** Waits until the dependents of a view show its new rows. */
    void replaced(RelationName name) {
        Catalog catalog = resources.catalog.read();
        flushOrTell(
                catalog,
                readable(catalog.withDependents(catalog.owner(name).stream().toList(), true)),
                "materialized view " + name + " is replaced, but not all of its dependents have followed yet: ");
    }

    /** The statement has succeeded whatever happens here, so a failure is only a notice. */
    private void flushOrTell(Catalog catalog, List<CatalogEntry> wanted, String prefix) {
        try {
            flush(catalog, wanted);
        } catch (SqlException | KafkaException | UncheckedIOException e) {
            execution.notice(prefix + e.getMessage());
        }
    }

    /** Reports the problems of only the wanted objects, because an error may quote a row. */
    private void flush(Catalog catalog, List<CatalogEntry> wanted) {
        resources.health.forgetAllExcept(catalog);
        List<CatalogEntry> all = new ArrayList<>();
        for (CatalogEntry entry : catalog.withInputs(wanted)) {
            if (catalog.pausedInput(entry).isEmpty()) {
                all.add(entry);
            } else if (wanted.contains(entry)) {
                execution.notice("not waiting for " + entry.describe()
                        + (entry.isPaused() ? ", which is paused" : ", which has a paused input"));
            }
        }
        Map<String, Long> roots = new HashMap<>();
        for (CatalogEntry entry : all) {
            unlessDropped(entry, () -> {
                requireTopics(entry, all);
                if (entry.isDatabaseSource()) {
                    roots.putAll(source(entry));
                } else if (entry.kind() == ObjectKind.TABLE && NodeEpochs.hasTransactionalReader(catalog, entry)) {
                    roots.putAll(resources.epochs().endEpoch(entry, execution.cancellation()));
                }
            });
        }
        if (all.stream()
                .map(CatalogEntry::dataflow)
                .anyMatch(plan -> plan != null && plan.isTransactional() && plan.usesClock())) {
            // The next millisecond is after every now() of an earlier statement.
            long tick = Math.max(System.currentTimeMillis() + 1, Ticks.newest(resources.log.sync()));
            resources.log.append(Ticks.at(tick));
            roots.put(Ticks.ID, tick);
        }
        if (all.stream()
                .anyMatch(entry -> entry.isDatabaseSource()
                        || entry.replacement(Replacement.Phase.SWITCHING).isPresent())) {
            resources.rebuilds.run();
        }
        all.stream()
                .filter(entry -> entry.dataflow() != null)
                .forEach(entry -> unlessDropped(entry, () -> flushView(current(entry), roots, wanted.contains(entry))));
    }

    /** Waits before it fails, because this node's metadata may lag. A table that no view reads holds nothing up. */
    private void requireTopics(CatalogEntry entry, List<CatalogEntry> all) {
        await(
                entry,
                () -> resources.deletedTopics.problem(entry).isEmpty()
                        || (!entry.hasWorker()
                                && all.stream().noneMatch(reader -> reader.hasWorker() && reader.dependsOn(entry))),
                Optional::empty);
    }

    private CatalogEntry current(CatalogEntry entry) {
        return resources.catalog.read().current(entry).orElse(entry);
    }

    private void unlessDropped(CatalogEntry entry, Runnable action) {
        try {
            action.run();
        } catch (SqlException | KafkaException | UncheckedIOException e) {
            execution.cancellation().check();
            if (!isDropped(entry)) {
                throw e;
            }
        }
    }

    private boolean isDropped(CatalogEntry entry) {
        return resources.catalog.read().all().stream()
                .noneMatch(other -> other.id().equals(entry.id()) && other.status() != CatalogEntry.Status.DROPPING);
    }

    private void flushView(CatalogEntry view, Map<String, Long> roots, boolean wanted) {
        resources.tables.obstacle(resources.catalog.read(), view).ifPresent(reason -> {
            throw stuck(view, reason);
        });
        Problems problems = view.dataflow().isTransactional() ? awaitEpoch(view, roots) : flushJob(view);
        if (problems.badRows() > 0 && wanted) {
            execution.notice(view.describe() + " lacks " + problems.badRows() + " bad rows"
                    + (Listings.seesInput(permissions, view) ? "; the last error was " + problems.lastError() : ""));
        }
    }

    private Problems awaitEpoch(CatalogEntry view, Map<String, Long> roots) {
        String topic = view.dataflow().output().topic();
        String id = resources.epochs().resultKey(view);
        Timeline timeline = resources.log.sync();
        await(
                view,
                () -> timeline.newest(id)
                                .filter(result ->
                                        result.revision() >= view.dataflow().revisionNumber()
                                                && new Snapshot(0, result.roots(), Map.of()).covers(roots))
                                .isPresent()
                        && timeline.hasFollowedSwaps(id),
                () -> resources.rest.jobFailure(current(view).jobName()));
        awaitStable(view, topic);
        return stableProblems(view);
    }

    private Problems stableProblems(CatalogEntry view) {
        while (true) {
            String job = current(view).jobName();
            Optional<Problems> problems = resources.topics.stablyCommitted(job).map(Listings::problems);
            if (problems.isPresent()) {
                return problems.get();
            }
            execution.cancellation().check();
            resources.rest.jobFailure(job).ifPresent(reason -> {
                throw stuck(view, reason);
            });
        }
    }

    /** Waits for the changes and schema changes that a source's database has committed. Returns the end offsets by topic id. */
    Map<String, Long> source(CatalogEntry source) {
        try (SourceServer server = resources.connect(source)) {
            if (!resources.epochs().areSupported() && server instanceof SourceDatabase database) {
                awaitMarker(source, database);
                return Map.of();
            }
            long position = server.mark();
            Map<String, Long> ends = new HashMap<>();
            awaitConnector(source, () -> {
                if (!(resources.log.sync().last(source.id()) instanceof EpochRecord.Commit last)
                        || last.position() < position) {
                    return false;
                }
                last.ends().forEach((topic, end) -> ends.merge(topic, end, Math::max));
                return SourceTables.members(current(source)).keySet().stream()
                        .allMatch(topic -> isStopped(topic)
                                || ends.getOrDefault(resources.epochs().id(topic), EpochRecord.Commit.UNKNOWN) >= 0);
            });
            SourceTables.members(current(source)).keySet().forEach(topic -> awaitStable(source, topic));
            return ends;
        }
    }

    private boolean hasOnlyStoppedTables(CatalogEntry source) {
        return SourceTables.members(current(source)).keySet().stream().allMatch(this::isStopped);
    }

    private boolean isStopped(String topic) {
        return resources
                .tables
                .find(topic)
                .filter(table -> table.phase() == SourceTable.Phase.STOPPED)
                .isPresent();
    }

    void awaitConnector(CatalogEntry source, BooleanSupplier condition) {
        await(source, () -> condition.getAsBoolean() || hasOnlyStoppedTables(source), () -> connectorFailure(source));
    }

    private Optional<String> connectorFailure(CatalogEntry source) {
        String state = resources.rest.connectorStatus(source.workerName()).state();
        return Set.of("FAILED", "PAUSED", "STOPPED", "MISSING").contains(state)
                ? Optional.of("its connector " + source.workerName() + " is " + state
                        + (source.isPaused() ? "; run ALTER SOURCE " + source.name() + " RESUME" : ""))
                : Optional.empty();
    }

    /** During a rolling upgrade, the connector may run on a node that ends no epochs. */
    private void awaitMarker(CatalogEntry source, SourceDatabase database) {
        LogReader log = resources.topics.reader(SourceDatabase.markerTopic(source.resource()), 0);
        PartitionReader markers = new PartitionReader(log, log.endOffset(LogReader.Isolation.READ_COMMITTED));
        String token = UUID.randomUUID().toString();
        database.writeMarker(token);
        await(source, () -> hasMarker(markers, token), () -> {
            // A marker is lost if it precedes the replication slot.
            database.writeMarker(token);
            return connectorFailure(source);
        });
        source.topics().keySet().forEach(topic -> awaitStable(source, topic));
    }

    private boolean hasMarker(PartitionReader markers, String token) {
        long end = markers.stableOffset();
        for (Record record = markers.next(end, execution.cancellation());
                record != null;
                record = markers.next(end, execution.cancellation())) {
            if (SourceDatabase.isMarker(record, token)) {
                return true;
            }
        }
        return false;
    }

    private Problems flushJob(CatalogEntry entry) {
        String job = entry.workerName();
        Supplier<Optional<String>> failure = () -> resources.rest.jobFailure(job);
        Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();
        long start = System.currentTimeMillis();
        List<Set<String>> sources = ViewJob.sources(job, entry.dataflow());
        for (int stage = 0; stage < sources.size(); stage++) {
            Set<String> topics = sources.get(stage);
            long clock = entry.dataflow().usesClock(stage) ? start + 1 : 0;
            await(entry, () -> topics.stream().allMatch(resources.topics::exists), failure);
            Map<TopicPartition, Long> ends = new HashMap<>();
            topics.forEach(topic -> ends.putAll(ends(topic)));
            await(
                    entry,
                    () -> {
                        committed.putAll(resources.topics.committed(job));
                        return ends.entrySet().stream()
                                .allMatch(end -> hasReached(committed.get(end.getKey()), end.getValue(), clock));
                    },
                    failure);
        }
        awaitStable(entry, entry.dataflow().output().topic());
        return Listings.problems(committed);
    }

    /** The engine commits the starting offsets without metadata, before a task has produced its first rows. */
    private static boolean hasReached(OffsetAndMetadata committed, long end, long clock) {
        return committed != null
                && committed.offset() >= end
                && !committed.metadata().isEmpty()
                && Problems.clock(committed.metadata()) >= clock;
    }

    /** The high watermarks, because the marker of a committed transaction may still be missing. */
    private Map<TopicPartition, Long> ends(String topic) {
        return IntStream.range(0, resources.topics.partitions(topic))
                .boxed()
                .collect(Collectors.toMap(
                        partition -> new TopicPartition(topic, partition),
                        partition -> resources
                                .topics
                                .reader(topic, partition)
                                .endOffset(LogReader.Isolation.READ_UNCOMMITTED)));
    }

    private void awaitStable(CatalogEntry entry, String topic) {
        ends(topic)
                .forEach((partition, end) -> await(
                        entry,
                        () -> resources
                                        .topics
                                        .reader(topic, partition.partition())
                                        .endOffset(LogReader.Isolation.READ_COMMITTED)
                                >= end,
                        Optional::empty));
    }

    /** @param failure is asked every second why the condition may never hold */
    void await(CatalogEntry entry, BooleanSupplier condition, Supplier<Optional<String>> failure) {
        long checkedAt = System.nanoTime();
        int failedChecks = 0;
        for (long pause = 4; !condition.getAsBoolean(); pause = Math.min(MAX_PAUSE_MILLIS, pause + 2)) {
            execution.cancellation().check();
            Node.pause(pause);
            if (System.nanoTime() - checkedAt > CHECK_NANOS) {
                Optional<String> reason = resources
                        .deletedTopics
                        .problem(entry)
                        .map(Diagnosis::text)
                        .or(failure);
                failedChecks = reason.isPresent() ? failedChecks + 1 : 0;
                if (reason.isPresent() && failedChecks == FAILED_CHECKS) {
                    throw stuck(entry, reason.get());
                }
                checkedAt = System.nanoTime();
            }
        }
    }

    /** The reason may name tables and columns of the input. */
    private SqlException stuck(CatalogEntry entry, String reason) {
        return SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
                Listings.seesInput(permissions, entry)
                        ? entry.describe() + " does not advance, because " + reason
                        : "a view does not advance, because it or one of its inputs has stopped");
    }
}
