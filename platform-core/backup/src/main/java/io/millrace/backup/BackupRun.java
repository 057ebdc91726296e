package io.millrace.backup;

import io.millrace.api.broker.BackupPins;
import io.millrace.api.objects.ObjectStore;
import io.millrace.backup.Repository.Head;
import io.millrace.backup.Source.Snapshot;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Adds one generation to a repository, and expires old ones. If a snapshot is lost, it takes another and keeps the
 * partitions it has copied. If another writer commits first, it continues from that writer's generation.
 */
public final class BackupRun {

    private static final int ATTEMPTS = 10;
    private static final Duration SWEEP_INTERVAL = Duration.ofHours(1);
    private static final Duration LISTING_INTERVAL = Duration.ofMinutes(5);
    private static final Duration CONFIRM_INTERVAL = Duration.ofMinutes(1);
    private static final Duration SCHEDULE_KEEP = Duration.ofDays(7);
    /** A sweep reads all generations, so a manual run only sweeps every time while they are few. */
    private static final int FEW_GENERATIONS = 10;

    /**
     * @param keep replaces the repository's policy
     * @param isScheduled a scheduled run adds no generation if nothing has changed, and keeps seven days if there is no
     *     policy
     * @param threads how many partitions are copied at once; each takes up to 32 MiB
     */
    public record Options(
            Optional<Duration> keep,
            boolean isScheduled,
            int threads,
            Duration retryBackoff,
            InstantSource clock,
            Consumer<String> progress) {}

    /** @param cleanupFailure why objects that are no longer needed remain; the next run tries again */
    public record Result(Catalog catalog, Generation generation, long copiedBytes, Optional<String> cleanupFailure) {}

    private final Repository repository;
    private final Source source;
    private final Options options;
    private final Sweeper sweeper;
    private final LongAdder copiedBytes = new LongAdder();
    /** The markers of runs that can no longer commit. */
    private List<ObjectStore.Entry> abandoned = List.of();

    private final List<Upload> uploads = new ArrayList<>();
    /** The times of the newest generation in the catalogs that this run has read. */
    private final Set<Instant> seen = new HashSet<>();

    private String clusterId;
    private SnapshotCopy copy;
    private boolean sweeps;

    public BackupRun(Repository repository, Source source, Options options) {
        this.repository = repository;
        this.source = source;
        this.options = options;
        this.sweeper = new Sweeper(repository);
    }

    public Result run() throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                // Before the snapshot, so that a generation is never older than the one that it follows.
                Optional<Head> head = repository.head();
                if (head.isPresent() && hasNewerSnapshot(head.orElseThrow().catalog())) {
                    return adopt(head.orElseThrow());
                }
                Snapshot snapshot = source.snapshot();
                clusterId = snapshot.clusterId();
                try {
                    Instant now = options.clock().instant().truncatedTo(ChronoUnit.MILLIS);
                    if (copy == null) {
                        begin(head.isPresent() ? head.orElseThrow() : create(), snapshot, now);
                    }
                    return backUp(snapshot, now);
                } finally {
                    release(snapshot);
                }
            } catch (Source.UnavailableException | Upload.OvertakenException e) {
                if (attempt == ATTEMPTS) {
                    throw new IOException("the backup failed, and any previous one is unchanged: " + e.getMessage(), e);
                }
                sweeps |= !uploads.isEmpty();
                if (e instanceof Upload.OvertakenException) {
                    copy = null;
                    options.progress().accept("taking another snapshot: another backup has changed the repository");
                } else {
                    options.progress().accept("taking another snapshot: " + e.getMessage());
                    Thread.sleep(options.retryBackoff());
                }
            }
        }
    }

    /**
     * A frequent schedule can overtake a slower run every time. But the second generation that appears during this run
     * has a snapshot that began after the first was committed, and so has everything that this run must copy.
     */
    private boolean hasNewerSnapshot(Catalog catalog) {
        if (catalog.generations().isEmpty()) {
            return false;
        }
        Generation newest = catalog.generations().getLast();
        seen.add(newest.confirmed());
        return seen.size() > 2 && newest.clusterId().equals(clusterId);
    }

    /** This run's markers stay, so that the next run sweeps. */
    private Result adopt(Head head) throws IOException {
        Catalog catalog = head.catalog();
        if (!keep(catalog).equals(catalog.keep())) {
            catalog = new Upload(repository, head)
                    .commit(catalog.next(keep(catalog)))
                    .catalog();
        }
        return new Result(catalog, catalog.generations().getLast(), copiedBytes.sum(), Optional.empty());
    }

    private void release(Snapshot snapshot) {
        try {
            source.release(snapshot);
        } catch (IOException _) {
            // It expires by itself.
        }
    }

    private Result backUp(Snapshot snapshot, Instant now) throws IOException, InterruptedException {
        Upload upload = uploads.getLast();
        Catalog previous = upload.catalog();
        Duration keep = keep(previous);
        BackupPins.Holding needed = RemoteRanges.of(snapshot, repository, previous);
        if (!needed.ranges().isEmpty()) {
            source.pin(snapshot, needed);
        }
        Manifest manifest = copy.copy(snapshot);
        Instant time = keep.isZero() ? now.truncatedTo(ChronoUnit.SECONDS) : now;
        Generation generation = new Generation(
                snapshot.clusterId(), time, time, manifest.logs().size(), manifest.bytes(), upload.manifest(manifest));
        List<Generation> generations = upgraded(upload);
        List<Generation> own = previous.of(snapshot.clusterId());
        if (options.isScheduled() && !own.isEmpty() && own.getLast().manifest().equals(generation.manifest())) {
            Generation last = own.getLast();
            if (!sweeps && keep.equals(previous.keep()) && isRecent(last, keep, now)) {
                return new Result(previous, last.with(now, last.manifest()), 0, Optional.empty());
            }
            generations.remove(last);
            generation = last.with(time, last.manifest());
        }
        generations.add(generation);
        Map<String, Instant> clusters = new TreeMap<>(previous.clusters());
        clusters.putIfAbsent(snapshot.clusterId(), time);
        Catalog all = new Catalog(
                previous.id(), previous.sequence() + 1, keep, sweeps ? now : previous.swept(), clusters, generations);
        Catalog next = all.with(Retention.kept(all, snapshot.clusterId(), now));
        if (!next.equals(all)) {
            upload.mark();
        }
        upload.commit(next);
        return new Result(next, generation, copiedBytes.sum(), cleanUp(snapshot, all, next));
    }

    private Duration keep(Catalog catalog) {
        return options.keep().orElse(options.isScheduled() && catalog.keep().isZero() ? SCHEDULE_KEEP : catalog.keep());
    }

    /** An unchanged generation is confirmed now and then, because its expiry counts from that time. */
    private static boolean isRecent(Generation generation, Duration keep, Instant now) {
        Duration age = Duration.between(generation.confirmed(), now).abs();
        return age.compareTo(CONFIRM_INTERVAL) < 0 && (keep.isZero() || age.compareTo(keep.dividedBy(10)) < 0);
    }

    private void begin(Head read, Snapshot snapshot, Instant now) throws IOException {
        Head head = read;
        checkCluster(head.catalog(), snapshot);
        // Only in the first attempt, or two writers could stop each other for ever.
        if (uploads.isEmpty()) {
            abandoned = repository.store().list(Keys.RUNS);
            if (!abandoned.isEmpty()) {
                head = removeAbandoned(head);
            }
        }
        Catalog catalog = head.catalog();
        sweeps |= Duration.between(catalog.swept(), now).abs().compareTo(SWEEP_INTERVAL) > 0
                || (!options.isScheduled() && catalog.generations().size() <= FEW_GENERATIONS);
        uploads.add(new Upload(repository, head));
        copy = new SnapshotCopy(repository, uploads.getLast(), source, options, copiedBytes);
        List<Generation> own = catalog.of(snapshot.clusterId());
        if (!own.isEmpty()) {
            continueFrom(own.getLast());
        }
    }

    private void continueFrom(Generation generation) throws IOException {
        try {
            Contents previous = repository.contents(generation);
            if (options.isScheduled() && !sweeps && !isListingDue(generation)) {
                copy.continueFrom(previous, (_, _) -> true);
            } else {
                Map<String, Long> sizes = new HashMap<>();
                sweeper.objects()
                        .forEach(object -> sizes.put(object.key(), object.size() - repository.overheadBytes()));
                copy.continueFrom(previous, (key, bytes) -> sizes.containsKey(key) && sizes.get(key) >= bytes);
                uploads.getLast().checkNotOvertaken();
            }
        } catch (Repository.DamagedException e) {
            uploads.getLast().checkNotOvertaken();
            options.progress().accept("copying everything again: " + e.getMessage());
        }
    }

    /** The first scheduled run of each interval checks that the objects which it shares still exist. */
    private boolean isListingDue(Generation previous) {
        return previous.confirmed().toEpochMilli() / LISTING_INTERVAL.toMillis()
                != options.clock().millis() / LISTING_INTERVAL.toMillis();
    }

    /** Creates the catalog first, so that objects without one are never mistaken for orphans. */
    private Head create() throws IOException {
        List<String> keys =
                repository.store().list("").stream().map(ObjectStore.Entry::key).toList();
        String allowed = keys.contains(Repository.LOCK_FILE)
                ? "checks/.*|logs/.*|files/.*|manifest.tmp|" + Repository.LOCK_FILE
                : "checks/.*";
        if (keys.stream().allMatch(key -> key.matches(allowed))) {
            repository.replace(
                    null,
                    new Catalog(UUID.randomUUID().toString(), 1, Duration.ZERO, Instant.EPOCH, Map.of(), List.of()));
        }
        Head head = repository
                .head()
                .orElseThrow(() -> new IOException(repository.location()
                        + " is not empty and does not contain a backup; choose another directory"));
        if (!head.catalog().generations().isEmpty()) {
            throw new Upload.OvertakenException(repository);
        }
        return head;
    }

    /** Another cluster may continue a repository with generations if it was restored from it, and so has its topic ids. */
    private void checkCluster(Catalog catalog, Snapshot snapshot) throws IOException {
        if (catalog.generations().isEmpty() || catalog.clusters().containsKey(snapshot.clusterId())) {
            return;
        }
        if (options.isScheduled() || keep(catalog).isPositive()) {
            Set<String> topicIds = snapshot.partitions().stream()
                    .map(Source.Partition::topicId)
                    .collect(Collectors.toSet());
            for (Generation generation : catalog.generations().reversed()) {
                List<String> known = repository.manifest(generation).logs().stream()
                        .map(Manifest.Log::topicId)
                        .toList();
                if (!Collections.disjoint(topicIds, known)) {
                    return;
                }
            }
        }
        throw new IOException(repository.location() + " has a backup of cluster "
                + catalog.generations().getLast().clusterId() + ", but this is cluster " + snapshot.clusterId()
                + "; choose another directory");
    }

    /** Frees the space of failed runs before this one needs it. One that is still running starts again. */
    private Head removeAbandoned(Head head) throws IOException {
        Upload fence = new Upload(repository, head);
        uploads.add(fence);
        Catalog catalog = head.catalog();
        Head fenced = fence.commit(catalog.next(catalog.keep()).with(upgraded(fence)));
        sweeps = true;
        try {
            sweeper.sweep();
        } catch (Repository.DamagedException _) {
            // Reported by the sweep at the end.
        }
        return fenced;
    }

    /** The manifest of format 1 is about to be replaced by the catalog, so it becomes an object. */
    private List<Generation> upgraded(Upload upload) throws IOException {
        List<Generation> generations = new ArrayList<>(upload.catalog().generations());
        if (upload.catalog().sequence() == 0) {
            Generation only = generations.getFirst();
            generations.set(0, only.with(only.confirmed(), upload.manifest(repository.manifest(only))));
        }
        return generations;
    }

    private Optional<String> cleanUp(Snapshot snapshot, Catalog before, Catalog after) {
        try {
            // One marker is enough, also if the sweep fails in every run.
            for (ObjectStore.Entry marker : abandoned) {
                uploads.getLast().mark();
                repository.store().delete(marker.key());
            }
            if (sweeps) {
                sweeper.sweep();
            } else {
                sweeper.expire(before, after);
            }
            for (Upload upload : uploads) {
                upload.unmark();
            }
            if (sweeps || (!after.equals(before) && after.generations().size() <= FEW_GENERATIONS)) {
                source.narrowPin(snapshot, RemoteRanges.of(snapshot.clusterId(), repository, after));
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("old objects were not deleted: " + e.getMessage());
        }
    }
}
