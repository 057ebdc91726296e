package io.millrace.broker.tier;

import io.millrace.api.objects.ObjectStore;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metadata.TieredTopics;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A leader's changes to its partition's manifest. Blocks for the store. Used by one thread at a time. */
final class ManifestWriter {

    private static final Logger LOG = LoggerFactory.getLogger(ManifestWriter.class);
    private static final int SEGMENTS_PER_PAGE = 256;

    private final PartitionKeys keys;
    private final int leaderEpoch;
    private final Uploader.Host host;
    private final Sweeper sweeper;
    private final Leadership leadership;
    private final Consumer<Manifest> publish;
    /** Null before the first write, and after one whose outcome is unknown. */
    private Manifest.Stored stored;

    ManifestWriter(
            PartitionKeys keys,
            Leadership leadership,
            Uploader.Host host,
            Sweeper sweeper,
            Consumer<Manifest> publish) {
        this.keys = keys;
        this.leaderEpoch = leadership.epoch();
        this.host = host;
        this.sweeper = sweeper;
        this.leadership = leadership;
        this.publish = publish;
    }

    /** Whether this leader knows the stored manifest, because it has written it. */
    boolean owns(int generation) {
        return stored != null && stored.manifest().generation() == generation;
    }

    /** Gives up a manifest that the store no longer has, so that the next {@link #takeOver} finds out why. */
    void verify() throws IOException {
        if (stored != null
                && host.store()
                        .get(keys.manifest())
                        .filter(object -> object.version().equals(stored.version()))
                        .isEmpty()) {
            stored = null;
        }
    }

    /** Returns an object that the manifest names and the store lacks. */
    Optional<String> findMissing() throws IOException {
        Set<String> listed = host.store().list(keys.prefix()).stream()
                .map(ObjectStore.Entry::key)
                .collect(Collectors.toSet());
        return keys.objects(manifest().segments(), manifest().pages()).stream()
                .filter(key -> !listed.contains(key))
                .findFirst();
    }

    Manifest manifest() {
        return stored.manifest();
    }

    /**
     * Reads the manifest, fits it to the log, and writes it. That fences former leaders, and any write of this one that
     * is still under way.
     *
     * @return whether the manifest is a new one
     */
    boolean takeOver(TieredTopics.State state, long deleteDelayMs) throws IOException {
        stored = null;
        PartitionLog log = leadership.log();
        ObjectStore store = host.store();
        Optional<Manifest.Stored> object = Manifest.load(store, keys);
        Manifest found = object.map(Manifest.Stored::manifest).orElse(Manifest.empty(0));
        if (found.leaderEpoch() > leaderEpoch || found.generation() > state.generation()) {
            throw new IOException(keys.manifest() + " was written in leader epoch " + found.leaderEpoch()
                    + " and generation " + found.generation() + ", but this node leads in epoch " + leaderEpoch
                    + " and generation " + state.generation()
                    + "; if that lasts, make sure that no copy of this cluster uses the same store");
        }
        boolean isNew = object.isEmpty() || found.generation() < state.generation();
        if (isNew && state.hasManifest()) {
            throw new IOException("the manifest " + keys.manifest() + " is missing in " + store.url()
                    + "; correct remote.storage.url, or restore the objects");
        }
        if (state.hasManifest() && log.endOffset() == 0 && found.endOffset() > 0) {
            LOG.warn(
                    "{}: the local log is lost; continuing at offset {}, after the remote records",
                    log.topicPartition(),
                    found.endOffset());
            leadership.restartWith(RemoteStateLoader.read(store, keys, leaderEpoch, found.endOffset()));
        }
        Manifest agreed = isNew ? found : cutBack(found, log);
        Manifest fitted = isNew ? Manifest.empty(log.startOffset()) : agreed;
        if (!state.hasManifest() && fitted.endOffset() < log.startOffset()) {
            // This replica's own retention was ahead of the last leader's when tiering was enabled.
            fitted = fitted.startAt(log.startOffset());
        }
        Manifest next = fitted.next(found.sequence() + 1, leaderEpoch, state.generation());
        leadership.require();
        // Readers need not wait for the write, which a read-only store refuses.
        publish.accept(next);
        host.checkStore();
        List<RemoteSegment> dropped = found.segments()
                .subList(agreed.segments().size(), found.segments().size());
        if (!dropped.isEmpty() && found.leaderEpoch() >= host.truncationEpoch(log.topicPartition())) {
            LOG.warn(
                    "{} {}",
                    log.topicPartition(),
                    sweeper.keepTruncated(store, found, dropped, host.now()).describe());
        }
        if (object.isPresent() || state.generation() > 0) {
            sweeper.suspectOrphans(host.now(), deleteDelayMs);
        }
        write(next, object.map(Manifest.Stored::version).orElse(null));
        return isNew;
    }

    private static Manifest cutBack(Manifest manifest, PartitionLog log) {
        long end = log.endOffset();
        long endOfWriter = log.endOfEpoch(manifest.leaderEpoch()).endOffset();
        return TierPolicy.cutBack(manifest, endOfWriter < 0 ? end : Math.min(end, endOfWriter), log::epochAt);
    }

    void append(RemoteSegment segment, List<EpochStart> epochs) throws IOException {
        Manifest next = manifest().append(segment, epochs);
        List<RemoteSegment> unpaged = next.unpaged();
        if (unpaged.size() >= SEGMENTS_PER_PAGE) {
            long end = segment.endOffset();
            Manifest.Page page = new Manifest.Page(
                    RemoteSegment.name(unpaged.getFirst().baseOffset(), end, leaderEpoch, host.unique()), end);
            host.store().put(keys.page(page), Manifest.encodePage(unpaged));
            next = next.withPage(page);
        }
        replace(next);
    }

    /** Drops what ends by the offset. Its objects are deleted after the delay. */
    void startAt(long offset, long deleteDelayMs) throws IOException {
        Manifest before = manifest();
        Manifest next = before.startAt(offset);
        replace(next);
        List<String> dropped = keys.objects(
                before.segments()
                        .subList(0, before.segments().size() - next.segments().size()),
                before.pages().subList(0, before.pages().size() - next.pages().size()));
        sweeper.add(dropped, TierPolicy.plus(host.now(), deleteDelayMs));
    }

    /** @param uploading the name of a segment that is not recorded yet, or null */
    void sweep(String uploading, long deleteDelayMs) throws IOException {
        List<String> orphans = sweeper.findOrphans(host.store(), manifest(), uploading, host.now());
        if (!orphans.isEmpty()) {
            // Proves that no later leader has uploaded them.
            replace(manifest());
            sweeper.add(orphans, TierPolicy.plus(host.now(), deleteDelayMs));
        }
        sweeper.delete(host.store(), host.now());
    }

    private void replace(Manifest changed) throws IOException {
        write(changed.next(changed.sequence() + 1, leaderEpoch, changed.generation()), stored.version());
    }

    private void write(Manifest next, String expected) throws IOException {
        leadership.require();
        stored = null;
        String version = host.store()
                .compareAndSet(keys.manifest(), expected, next.encode())
                .orElseThrow(() -> new IOException(keys.manifest() + " was changed by another writer"));
        stored = new Manifest.Stored(next, version);
        publish.accept(next);
    }
}
