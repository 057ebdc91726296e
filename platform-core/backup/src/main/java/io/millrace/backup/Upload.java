package io.millrace.backup;

import io.millrace.api.text.FieldLine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** Writes the objects of one attempt to replace one catalog. Thread-safe. */
final class Upload {

    /** The kind of line that includes another page of a manifest. */
    static final String PAGE = "page";

    private static final int AVERAGE_PAGE_LINES = 1024;

    /** Another writer has replaced the catalog, so this upload can no longer be committed. */
    static final class OvertakenException extends IOException {

        private static final long serialVersionUID = 1;

        OvertakenException(Repository repository) {
            super("another backup is writing to " + repository.location() + "; wait until it has ended");
        }
    }

    private final Repository repository;
    private final Repository.Head head;
    private final String marker = Keys.RUNS + UUID.randomUUID();
    private final Map<String, Blob> blobsByHash = new ConcurrentHashMap<>();
    private boolean isMarked;

    Upload(Repository repository, Repository.Head head) {
        this.repository = repository;
        this.head = head;
    }

    Catalog catalog() {
        return head.catalog();
    }

    /** Offers a blob of the previous generation to {@link #blob}. */
    void share(Blob blob) {
        blobsByHash.put(blob.sha256(), blob);
    }

    /** Returns the key of a new object. */
    String put(byte[] content) throws IOException {
        mark();
        String key = Keys.newObject(catalog().sequence(), UUID.randomUUID());
        repository.put(key, content);
        return key;
    }

    /** Writes the content unless a shared blob has it. */
    Blob blob(byte[] content) throws IOException {
        String sha256 = Blob.sha256(content);
        Blob blob = blobsByHash.get(sha256);
        if (blob == null) {
            blob = new Blob(put(content), content.length, sha256);
            share(blob);
        }
        return blob;
    }

    /** Ends pages at lines chosen by their content, so that the unchanged parts of a long manifest are shared. */
    Blob manifest(Manifest manifest) throws IOException {
        List<FieldLine> root = new ArrayList<>();
        List<FieldLine> page = new ArrayList<>();
        for (FieldLine line : manifest.lines()) {
            page.add(line);
            if (line.toString().hashCode() % AVERAGE_PAGE_LINES == 0 && page.size() > AVERAGE_PAGE_LINES / 8) {
                root.add(blob(Lines.compress(page)).addTo(new FieldLine(PAGE)));
                page.clear();
            }
        }
        root.addAll(page);
        return blob(Lines.compress(root));
    }

    /** Tells the next run to sweep if this one does not reach {@link #unmark}. */
    synchronized void mark() throws IOException {
        if (!isMarked) {
            repository.store().put(marker, new byte[0]);
            isMarked = true;
        }
    }

    synchronized void unmark() throws IOException {
        if (isMarked) {
            repository.store().delete(marker);
        }
    }

    void checkNotOvertaken() throws IOException {
        if (!repository.head().map(Repository.Head::version).orElse("").equals(head.version())) {
            throw new OvertakenException(repository);
        }
    }

    /** Reads the catalog again if the store's answer leaves the outcome open. */
    Repository.Head commit(Catalog next) throws IOException {
        try {
            return repository.replace(head.version(), next).orElseThrow(() -> new OvertakenException(repository));
        } catch (IOException e) {
            return repository
                    .head()
                    .filter(current -> current.catalog().equals(next))
                    .orElseThrow(() -> e);
        }
    }
}
