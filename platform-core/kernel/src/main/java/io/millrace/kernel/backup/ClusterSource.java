package io.millrace.kernel.backup;

import io.millrace.api.broker.BackupPins;
import io.millrace.api.http.HttpError;
import io.millrace.backup.Source;
import io.millrace.kernel.http.PeerNodes;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** This node's cluster as the source of a scheduled backup. */
record ClusterSource(NodeBackups backups, PeerNodes peers) implements Source {

    private interface Request<T> {
        T send() throws IOException, InterruptedException;
    }

    @Override
    public Snapshot snapshot() throws IOException {
        NodeBackups.Taken taken = send(() -> backups.take(true));
        List<Partition> partitions = new ArrayList<>();
        taken.partitions()
                .forEach((node, led) -> led.forEach(partition -> partitions.add(new Partition(
                        node,
                        partition.topic(),
                        partition.topicId(),
                        partition.partition(),
                        partition.leaderEpoch(),
                        partition.startOffset(),
                        partition.endOffset(),
                        partition.bytes(),
                        Optional.ofNullable(partition.remote())
                                .map(remote -> new Remote(
                                        remote.url(), remote.startOffset(), remote.endOffset(), remote.segments()))))));
        List<File> files = taken.files().stream()
                .map(file -> new File(file.path(), file.size(), file.sha256()))
                .toList();
        return new Snapshot(taken.id(), taken.clusterId(), taken.secured(), taken.metadata(), partitions, files);
    }

    @Override
    public byte[] records(Snapshot snapshot, Partition partition, long offset) throws IOException {
        return send(() -> backups.records(
                backups.snapshot(snapshot.id()), partition.node(), partition.topic(), partition.index(), offset));
    }

    @Override
    public byte[] file(Snapshot snapshot, String path, long from) throws IOException {
        return send(() -> backups.file(path, from));
    }

    @Override
    public void pin(Snapshot snapshot, BackupPins.Holding holding) throws IOException {
        send(() -> {
            backups.pin(backups.snapshot(snapshot.id()), holding, snapshot.nodes());
            return null;
        });
    }

    @Override
    public void narrowPin(Snapshot snapshot, BackupPins.Holding holding) throws IOException {
        backups.pins().narrow(holding);
    }

    @Override
    public void renew(Snapshot snapshot) throws IOException {
        send(() -> backups.snapshot(snapshot.id()).onAll(peers.others(), "POST", "renew"));
    }

    @Override
    public void release(Snapshot snapshot) throws IOException {
        send(() -> backups.snapshot(snapshot.id()).onAll(peers.others(), "POST", "release"));
    }

    private static <T> T send(Request<T> request) throws IOException {
        try {
            return request.send();
        } catch (IOException | HttpError e) {
            throw new UnavailableException(e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the backup was interrupted");
        }
    }
}
