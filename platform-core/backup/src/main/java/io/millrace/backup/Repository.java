package io.millrace.backup;

import io.millrace.api.objects.ObjectStore;
import io.millrace.api.text.FieldLine;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reads the generations of a backup, and checks everything that it returns. Thread-safe. Does not close the store.
 *
 * <p>A repository is a {@link Catalog}, which writers replace by compare-and-set, and immutable objects with unique
 * names. {@link Sweeper} explains why no writer deletes what a generation in the catalog needs.
 */
public final class Repository {

    /** Marks a directory as a backup's. The command line locks it. */
    public static final String LOCK_FILE = "millrace-backup.lock";

    private static final int CACHED_PAGES = 512;

    /** An object is missing or has changed. */
    static final class DamagedException extends IOException {

        private static final long serialVersionUID = 1;

        DamagedException(String message) {
            super(message);
        }
    }

    /** @param version the store's */
    record Head(Catalog catalog, String version) {}

    private final ObjectStore store;
    private final CatalogFile catalogFile;
    private final Map<Blob, byte[]> pageCache = new ConcurrentHashMap<>();

    /** @param passphrase see {@link KeyFile}; required for an encrypted backup and rejected for a plain one */
    public Repository(ObjectStore store, Optional<String> passphrase) {
        this.store = store;
        this.catalogFile = new CatalogFile(location(), passphrase);
    }

    /** The URL, or the path of a directory. */
    public String location() {
        return store.url().replaceFirst("^file://", "");
    }

    /** Reads the current catalog, which has at least one generation. Call it before the other methods. */
    public Catalog catalog() throws IOException {
        Optional<Head> head = head();
        if (head.isEmpty() && store.get(LOCK_FILE).isEmpty()) {
            throw new IOException(location() + " does not contain a backup");
        }
        return head.map(Head::catalog)
                .filter(catalog -> !catalog.generations().isEmpty())
                .orElseThrow(() -> new IOException("the backup in " + location() + " is incomplete: it has no "
                        + (head.isEmpty() ? "manifest" : "generation") + "; run 'millrace backup' again"));
    }

    /** Like {@link #catalog}, but empty if there is none yet. */
    public Optional<Catalog> find() throws IOException {
        return head().map(Head::catalog);
    }

    public Manifest manifest(Generation generation) throws IOException {
        return contents(generation).manifest();
    }

    /** @param content what it is, for errors */
    public byte[] read(Blob blob, String content) throws IOException {
        byte[] bytes = load(blob.key(), blob.bytes(), content);
        if (!Blob.sha256(bytes).equals(blob.sha256())) {
            throw damaged(blob.key(), content, "has a wrong checksum");
        }
        return bytes;
    }

    public void copy(Manifest.File file, OutputStream out) throws IOException {
        for (Blob part : file.parts()) {
            out.write(read(part, file.path()));
        }
    }

    /** Returns whole batches: about 8 MiB at most, or 64 MiB from format 1. */
    public byte[] read(Manifest.Log log, Manifest.Chunk chunk) throws IOException {
        String content = "partition " + log.topic() + "-" + log.partition();
        ByteBuffer bytes = ByteBuffer.wrap(load(chunk.key(), chunk.bytes(), content));
        int checksum = 0;
        for (int at = 0; at < bytes.limit(); ) {
            int size = Batch.size(bytes, at, bytes.limit() - at);
            Batch batch = size < 0 ? null : new Batch(bytes.slice(at, size));
            if (batch == null || !batch.isValid()) {
                throw damaged(chunk.key(), content, "has a corrupt batch at byte " + at);
            }
            checksum = batch.extend(checksum);
            at += size;
        }
        if (checksum != chunk.checksum()) {
            throw damaged(chunk.key(), content, "has a wrong checksum");
        }
        return bytes.array();
    }

    /** Reads every object of every generation once, and skips generations that expire meanwhile. */
    public Catalog verify() throws IOException {
        return verify((_, _) -> {});
    }

    /** Checks the remote segments that a partition refers to. */
    @FunctionalInterface
    public interface RemoteCheck {
        void verify(String clusterId, Manifest.Log log) throws IOException;
    }

    public Catalog verify(RemoteCheck remotes) throws IOException {
        Catalog catalog = catalog();
        Set<String> checked = new HashSet<>();
        SequencedMap<Generation, DamagedException> damaged = new LinkedHashMap<>();
        Generation intact = null;
        for (Generation generation : catalog.generations().reversed()) {
            try {
                verify(generation, remotes, checked);
                intact = intact == null ? generation : intact;
            } catch (DamagedException e) {
                if (!hasExpired(generation)) {
                    damaged.put(generation, e);
                } else if (generation.equals(catalog.generations().getLast())) {
                    throw new IOException("the backup was replaced while it was verified; run the command again", e);
                }
            }
        }
        if (damaged.isEmpty()) {
            return catalog;
        }
        DamagedException newest = damaged.firstEntry().getValue();
        throw catalog.generations().size() == 1
                ? newest
                : new IOException(
                        "generation " + damaged.firstEntry().getKey().time() + ": " + newest.getMessage()
                                + ". Damaged: "
                                + damaged.size() + " of "
                                + catalog.generations().size() + " generations"
                                + (intact == null ? "" : "; the newest intact one is of " + intact.time()),
                        newest);
    }

    /** Replaces the error about an object that is missing only because its generation has just expired. */
    public IOException explain(IOException failure, Generation generation) throws IOException {
        return failure instanceof DamagedException && hasExpired(generation)
                ? new IOException(
                        "generation " + generation.time() + " expired while it was read; run the command again",
                        failure)
                : failure;
    }

    private boolean hasExpired(Generation generation) throws IOException {
        return catalog().generations().stream()
                .noneMatch(current -> current.manifest().equals(generation.manifest()));
    }

    private void verify(Generation generation, RemoteCheck remotes, Set<String> checked) throws IOException {
        Manifest manifest = manifest(generation);
        verify(manifest.metadata(), "the metadata", checked);
        for (Manifest.File file : manifest.files()) {
            for (Blob part : file.parts()) {
                verify(part, file.path(), checked);
            }
        }
        for (Manifest.Log log : manifest.logs()) {
            Blob segments = log.remote().map(Manifest.Remote::segments).orElse(null);
            if (segments != null && !checked.contains(segments.key())) {
                verify(segments, "remote segments of " + log.topic(), checked);
                try {
                    remotes.verify(generation.clusterId(), log);
                } catch (IOException e) {
                    checked.remove(segments.key());
                    throw new DamagedException(e.getMessage());
                }
            }
            for (Manifest.Chunk chunk : log.chunks()) {
                if (!checked.contains(chunk.key())) {
                    read(log, chunk);
                    checked.add(chunk.key());
                }
            }
        }
    }

    private void verify(Blob blob, String content, Set<String> checked) throws IOException {
        if (!checked.contains(blob.key())) {
            read(blob, content);
            checked.add(blob.key());
        }
    }

    Contents contents(Generation generation) throws IOException {
        if (generation.manifest().key().equals(Keys.CATALOG)) {
            return new Contents(catalogFile.firstFormat(), List.of());
        }
        List<Blob> pages = new ArrayList<>();
        List<FieldLine> lines = new ArrayList<>();
        try {
            readPage(generation.manifest(), pages, lines);
            return new Contents(Manifest.of(lines), pages);
        } catch (RuntimeException e) {
            throw new IOException(
                    location() + "/" + generation.manifest().key() + " is not a valid manifest: " + e.getMessage(), e);
        }
    }

    private void readPage(Blob page, List<Blob> pages, List<FieldLine> lines) throws IOException {
        byte[] bytes = pageCache.get(page);
        if (bytes == null) {
            bytes = read(page, "a table of contents");
            if (pageCache.size() >= CACHED_PAGES) {
                pageCache.clear();
            }
            pageCache.put(page, bytes);
        }
        pages.add(page);
        for (FieldLine line : Lines.decompress(bytes)) {
            if (line.kind().equals(Upload.PAGE)) {
                readPage(Blob.of(line), pages, lines);
            } else {
                lines.add(line);
            }
        }
    }

    private byte[] load(String key, long length, String content) throws IOException {
        Optional<Encryption> encryption = catalogFile.encryption();
        byte[] bytes;
        try {
            bytes = length < 0
                    ? store.get(key)
                            .orElseThrow(() -> new NoSuchFileException(key))
                            .bytes()
                    : load(key, Math.toIntExact(length + overheadBytes()));
        } catch (NoSuchFileException _) {
            throw damaged(key, content, "is missing");
        } catch (EOFException _) {
            throw damaged(key, content, "has fewer than its " + (length + overheadBytes()) + " bytes");
        }
        return encryption.isEmpty()
                ? bytes
                : encryption
                        .orElseThrow()
                        .decrypt(key, bytes)
                        .orElseThrow(() -> damaged(key, content, "has changed since it was encrypted"));
    }

    private byte[] load(String key, int length) throws IOException {
        try (InputStream in = store.read(key, 0, length)) {
            return in.readNBytes(length);
        }
    }

    private DamagedException damaged(String key, String content, String problem) {
        return new DamagedException("the backup is damaged: " + location() + "/" + key + " (" + content + ") " + problem
                + "; use another backup, or " + (problem.equals("is missing") ? "" : "delete the file and ")
                + "run 'millrace backup' again");
    }

    ObjectStore store() {
        return store;
    }

    /** By how much a stored object is longer than its content. */
    int overheadBytes() {
        return catalogFile.encryption().isPresent() ? Encryption.OVERHEAD_BYTES : 0;
    }

    void put(String key, byte[] content) throws IOException {
        store.put(
                key,
                catalogFile
                        .encryption()
                        .map(encryption -> encryption.encrypt(key, content))
                        .orElse(content));
    }

    Optional<Head> head() throws IOException {
        ObjectStore.Versioned stored = store.get(Keys.CATALOG).orElse(null);
        return stored == null
                ? Optional.empty()
                : Optional.of(new Head(catalogFile.decode(stored.bytes()), stored.version()));
    }

    /**
     * Replaces the catalog. It may also have done so if it returns nothing or throws.
     *
     * @param version null to create it
     */
    Optional<Head> replace(String version, Catalog catalog) throws IOException {
        return store.compareAndSet(Keys.CATALOG, version, catalogFile.encode(catalog))
                .map(replaced -> new Head(catalog, replaced));
    }
}
