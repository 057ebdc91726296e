package io.millrace.sql.backend;

import io.millrace.api.log.LogReader;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.job.ViewJob;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.operator.Problems;
import io.millrace.sql.platform.LocalRest;
import io.millrace.sql.platform.Node;
import io.millrace.sql.platform.PartitionReader;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.platform.Topics;
import io.millrace.sql.postgres.Database;
import io.millrace.sql.postgres.SourceDatabase;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.io.UncheckedIOException;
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
 * topics, and then through each stage of each job, whose committed offsets must reach the end of its inputs.
 */
record Flush(Resources resources, Permissions permissions, Execution execution) {

    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_PAUSE_MILLIS = 50;

    /** A job or connector that starts, or waits for a topic that was just created, is reported as missing or waiting at first. */
    private static final int FAILED_CHECKS = 5;

    Result all() {
        Catalog catalog = resources.catalog.read();
        List<CatalogEntry> readable = catalog.all().stream()
                .filter(entry -> entry.status() == CatalogEntry.Status.READY && Listings.mayRead(permissions, entry))
                .toList();
        flush(catalog, readable);
        return Result.done("FLUSH");
    }

    /** Waits for a new view. It exists whatever happens here, so a failure is only a notice. */
    void created(RelationName name) {
        Catalog catalog = resources.catalog.read();
        try {
            flush(catalog, catalog.owner(name).stream().toList());
        } catch (SqlException | KafkaException | UncheckedIOException e) {
            execution.notice("materialized view " + name + " is created, but not complete yet: " + e.getMessage());
        }
    }

    /** Reports the problems of only the wanted objects, because an error may quote a row. */
    private void flush(Catalog catalog, List<CatalogEntry> wanted) {
        resources.health.forgetAllExcept(catalog);
        for (CatalogEntry entry : catalog.withInputs(wanted)) {
            try {
                flush(entry, wanted.contains(entry));
            } catch (SqlException | KafkaException | UncheckedIOException e) {
                execution.cancellation().check();
                if (!isDropped(entry)) {
                    throw e;
                }
            }
        }
    }

    private boolean isDropped(CatalogEntry entry) {
        return resources.catalog.read().all().stream()
                .noneMatch(other -> other.id().equals(entry.id()) && other.status() != CatalogEntry.Status.DROPPING);
    }

    private void flush(CatalogEntry entry, boolean wanted) {
        if (entry.dataflow() != null) {
            resources.databases.drift(entry.dataflow()).ifPresent(reason -> {
                throw stuck(entry, reason);
            });
            Problems problems = flushJob(entry);
            if (problems.badRows() > 0 && wanted) {
                execution.notice(entry.describe() + " lacks " + problems.badRows() + " bad rows; the last error was "
                        + problems.lastError());
            }
        } else if (entry.hasConnector()) {
            resources.databases.check(entry);
            flushDatabase(entry);
        }
    }

    private void flushDatabase(CatalogEntry source) {
        String connector = source.workerName();
        String url = resources
                .rest
                .get("connectors", connector, "config")
                .orElseThrow(() -> stuck(source, "its connector " + connector + " does not exist"))
                .path("database.url")
                .asText();
        SourceDatabase database = new SourceDatabase(Database.parse(url));
        LogReader log = resources.topics.reader(SourceDatabase.markerTopic(Topics.of(source.name())), 0);
        PartitionReader markers = new PartitionReader(log, log.endOffset(LogReader.Isolation.READ_COMMITTED));
        String token = UUID.randomUUID().toString();
        database.writeMarker(token);
        await(source, () -> hasMarker(markers, token), () -> {
            // A marker is lost if it precedes the replication slot.
            database.writeMarker(token);
            LocalRest.Status status = resources.rest.connectorStatus(connector);
            return Set.of("FAILED", "PAUSED", "STOPPED", "MISSING").contains(status.state())
                    ? Optional.of("its connector " + connector + " is " + status.state())
                    : Optional.empty();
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
        for (Set<String> topics : ViewJob.sources(job, entry.dataflow())) {
            await(entry, () -> topics.stream().allMatch(resources.topics::exists), failure);
            Map<TopicPartition, Long> ends = new HashMap<>();
            topics.forEach(topic -> ends.putAll(ends(topic)));
            await(
                    entry,
                    () -> {
                        committed.putAll(resources.topics.committed(job));
                        return ends.entrySet().stream()
                                .allMatch(end -> hasReached(committed.get(end.getKey()), end.getValue()));
                    },
                    failure);
        }
        awaitStable(entry, entry.dataflow().output().topic());
        return Listings.problems(committed);
    }

    /** The engine commits the starting offsets without metadata, before a task has produced its first rows. */
    private static boolean hasReached(OffsetAndMetadata committed, long end) {
        return committed != null
                && committed.offset() >= end
                && !committed.metadata().isEmpty();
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
    private void await(CatalogEntry entry, BooleanSupplier condition, Supplier<Optional<String>> failure) {
        long checkedAt = System.nanoTime();
        int failedChecks = 0;
        for (long pause = 4; !condition.getAsBoolean(); pause = Math.min(MAX_PAUSE_MILLIS, pause + 2)) {
            execution.cancellation().check();
            Node.pause(pause);
            if (System.nanoTime() - checkedAt > CHECK_NANOS) {
                Optional<String> reason = failure.get();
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
