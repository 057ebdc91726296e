package io.millrace.broker.settings;

import io.millrace.api.lock.ProcessLock;
import java.io.IOException;
import java.io.StringReader;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.function.Supplier;

/** The broker's data folder, held by one process at a time. It knows which node of which cluster its data belongs to. */
public final class DataFolder implements AutoCloseable {

    private static final String LOCK = ".lock";
    private static final String IDENTITY = "meta.properties";
    private static final String JOINED = "cluster.joined";

    private final Path path;
    private final ProcessLock lock;
    private final Identity identity;

    /**
     * Whose data it is.
     *
     * @param joined whether the cluster was there before the node
     */
    public record Identity(String clusterId, int node, boolean joined) {
    }

    private DataFolder(Path path, ProcessLock lock, Identity identity) {
        this.path = path;
        this.lock = lock;
        this.identity = identity;
    }

    /**
     * @param nodeId    the number that the user gave the node; empty if none
     * @param forNobody whose it becomes if it is nobody's
     * @throws IllegalStateException if it cannot be made, is held by another process or belongs to another node
     */
    public static DataFolder open(Path path, OptionalInt nodeId, Supplier<Identity> forNobody) {
        ProcessLock lock = null;
        try {
            Files.createDirectories(path);
            lock = ProcessLock.take(path.resolve(LOCK)).orElseThrow(() -> new IllegalStateException("data directory " + path.toAbsolutePath()
                    + " is in use by another instance; stop that one (./millrace stop) or choose another directory with --data DIR"));
            return new DataFolder(path, lock, identify(path, nodeId, forNobody));
        } catch (IOException | RuntimeException failed) {
            closeQuietly(lock);
            throw failed instanceof IllegalStateException told ? told : new IllegalStateException("data directory " + path.toAbsolutePath()
                    + " cannot be used: " + reason(failed) + "; give this user write permission, or choose another directory with --data DIR", failed);
        }
    }

    /** @throws IllegalStateException if no node has ever run on it, or one does now */
    public static DataFolder ofStoppedNode(Path path) {
        Supplier<IllegalStateException> none = () -> new IllegalStateException("no node data found in " + path.toAbsolutePath().getParent() + "; specify the data directory with --data DIR");
        if (Files.notExists(path.resolve(IDENTITY))) {
            throw none.get();
        }
        return open(path, OptionalInt.empty(), () -> {
            throw none.get();
        });
    }

    private static String reason(Exception failed) {
        return failed instanceof AccessDeniedException denied ? denied.getFile() + " is not writable" : failed.toString();
    }

    private static Identity identify(Path path, OptionalInt nodeId, Supplier<Identity> forNobody) throws IOException {
        Path file = path.resolve(IDENTITY);
        if (Files.exists(file)) {
            Properties identity = new Properties();
            identity.load(new StringReader(Files.readString(file)));
            String cluster = identity.getProperty("cluster.id");
            String node = identity.getProperty("node.id");
            if (cluster == null || node == null) {
                throw new IllegalStateException(file.toAbsolutePath() + " lacks cluster.id or node.id; restore it from a backup");
            }
            if (nodeId.isPresent() && !node.equals(String.valueOf(nodeId.getAsInt()))) {
                throw new IllegalStateException("data directory " + path.toAbsolutePath() + " belongs to node " + node + ", but node.id=" + nodeId.getAsInt()
                        + "; set node.id=" + node + " or choose another directory with --data DIR");
            }
            return new Identity(cluster, Integer.parseInt(node), Boolean.parseBoolean(identity.getProperty(JOINED)));
        }
        Identity given = forNobody.get();
        Path next = file.resolveSibling(IDENTITY + ".next");
        Files.writeString(next, "version=1\ncluster.id=" + given.clusterId + "\nnode.id=" + given.node + "\n" + (given.joined ? JOINED + "=true\n" : ""));
        sync(next, StandardOpenOption.WRITE);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        sync(path, StandardOpenOption.READ);
        return given;
    }

    private static void sync(Path path, StandardOpenOption access) throws IOException {
        try (FileChannel channel = FileChannel.open(path, access)) {
            channel.force(true);
        }
    }

    public String clusterId() {
        return identity.clusterId;
    }

    public int nodeId() {
        return identity.node;
    }

    public boolean isJoined() {
        return identity.joined;
    }

    /** The node's copy of what the nodes of a cluster agree on; not there as long as it is alone. */
    public Path quorum() {
        return path.resolve("quorum");
    }

    public Path logs() {
        return path.resolve("logs");
    }

    /** Where it is remembered which log folders there are. */
    public Path logDirRegistry() {
        return path.resolve("log-dirs");
    }

    public Path metadataJournal() {
        return path.resolve("metadata.journal");
    }

    @Override
    public void close() {
        closeQuietly(lock);
    }

    private static void closeQuietly(ProcessLock lock) {
        if (lock != null) {
            try {
                lock.close();
            } catch (IOException _) {
                // The lock goes with the process at the latest.
            }
        }
    }
}
