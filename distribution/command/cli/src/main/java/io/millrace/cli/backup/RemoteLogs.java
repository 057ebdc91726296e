package io.millrace.cli.backup;

import io.millrace.api.broker.BackupReader;
import io.millrace.api.objects.ObjectStore;
import io.millrace.api.objects.ObjectStores;
import io.millrace.backup.Manifest;
import io.millrace.backup.Repository;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Finds the remote segments that a backup refers to. Opens a store when it is needed. Thread-safe. */
public final class RemoteLogs implements AutoCloseable {

    private final Repository backup;
    private final Optional<String> movedTo;
    private final Map<String, ObjectStore> stores = new HashMap<>();

    /** @param movedTo replaces the URL that the backup has recorded */
    public RemoteLogs(Repository backup, Optional<String> movedTo) {
        this.backup = backup;
        this.movedTo = movedTo;
    }

    /** Empty if the backup has copied the whole partition. */
    public Optional<BackupReader.RemoteLog> of(String clusterId, Manifest.Log log) throws IOException {
        Manifest.Remote remote = log.remote().orElse(null);
        if (remote == null) {
            return Optional.empty();
        }
        byte[] segments = backup.read(remote.segments(), "the remote segments of " + log.topic());
        return Optional.of(new BackupReader.RemoteLog(
                store(movedTo.orElse(remote.url())), clusterId, log.topicId(), log.partition(), segments));
    }

    private synchronized ObjectStore store(String url) throws IOException {
        if (!stores.containsKey(url)) {
            stores.put(url, ObjectStores.open(url, Map.of()));
        }
        return stores.get(url);
    }

    @Override
    public synchronized void close() {
        stores.values().forEach(ObjectStore::close);
    }
}
