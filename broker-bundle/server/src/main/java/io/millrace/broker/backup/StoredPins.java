package io.millrace.broker.backup;

import io.millrace.api.broker.BackupPins;
import io.millrace.api.objects.ObjectStore;
import io.millrace.broker.tier.Pin;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * Changes pins by compare-and-set, because the writers of a repository take no lock. A pin remembers the newest catalog
 * that a writer has read. Only a writer that has read an older one is known to have committed or lost.
 *
 * @param source empty if this node has no store
 */
public record StoredPins(Optional<ObjectStore> source, String clusterId, Predicate<Uuid> isTiered)
        implements BackupPins {

    private static final int ATTEMPTS = 10;

    @Override
    public void widen(Holding pin) throws IOException {
        // The snapshot's metadata is read later than its segments, and a restore needs the two to agree.
        if (!pin.ranges().stream().allMatch(range -> isTiered.test(Uuid.fromString(range.topicId())))) {
            throw new IOException("a tiered topic was deleted, or its tiered storage disabled, during the snapshot");
        }
        update(
                pin,
                stored -> new Holding(
                        pin.repository(),
                        pin.location(),
                        Math.max(pin.sequence(), stored.sequence()),
                        Range.merge(Stream.concat(stored.ranges().stream(), pin.ranges().stream()))));
    }

    @Override
    public void narrow(Holding pin) throws IOException {
        if (pin.ranges().isEmpty() && source.isEmpty()) {
            return;
        }
        Holding narrowed =
                new Holding(pin.repository(), pin.location(), pin.sequence() - 1, Range.merge(pin.ranges().stream()));
        update(
                pin,
                stored -> stored.sequence() >= pin.sequence() || stored.ranges().equals(narrowed.ranges())
                        ? stored
                        : narrowed);
    }

    private void update(Holding pin, UnaryOperator<Holding> change) throws IOException {
        ObjectStore store = store();
        String key = key(pin.repository());
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            ObjectStore.Versioned object = store.get(key).orElse(null);
            Holding before =
                    object == null ? new Holding(pin.repository(), "", -1, List.of()) : decode(key, object.bytes());
            Holding after = change.apply(before);
            if (after.equals(before)
                    || store.compareAndSet(key, object == null ? null : object.version(), encode(after))
                            .isPresent()) {
                return;
            }
        }
        throw new IOException("other backups keep changing " + key + " in " + store.url());
    }

    @Override
    public Map<Holding, Instant> list() throws IOException {
        Map<Holding, Instant> pins = new HashMap<>();
        if (source.isPresent()) {
            for (ObjectStore.Entry entry : store().list(key(""))) {
                Optional<ObjectStore.Versioned> object = store().get(entry.key());
                if (object.isPresent()) {
                    pins.put(decode(entry.key(), object.get().bytes()), entry.modified());
                }
            }
        }
        pins.keySet().removeIf(pin -> pin.ranges().isEmpty());
        return pins;
    }

    @Override
    public boolean release(String repository) throws IOException {
        if (source.isEmpty() || store().get(key(repository)).isEmpty()) {
            return false;
        }
        store().delete(key(repository));
        return true;
    }

    private ObjectStore store() throws IOException {
        return source.orElseThrow(() -> new IOException("this node has no remote.storage.url"));
    }

    private String key(String repository) {
        return Pin.key(clusterId, repository);
    }

    private static byte[] encode(Holding pin) {
        return new Pin(
                        pin.location(),
                        pin.sequence(),
                        pin.ranges().stream()
                                .map(range -> new Pin.Range(
                                        Uuid.fromString(range.topicId()),
                                        range.partition(),
                                        range.startOffset(),
                                        range.endOffset()))
                                .toList())
                .encode();
    }

    private static Holding decode(String key, byte[] bytes) throws IOException {
        Pin pin = Pin.decode(key, bytes);
        return new Holding(
                key.substring(key.lastIndexOf('/') + 1),
                pin.location(),
                pin.sequence(),
                pin.ranges().stream()
                        .map(range -> new Range(
                                range.topicId().toString(), range.partition(), range.startOffset(), range.endOffset()))
                        .toList());
    }
}
