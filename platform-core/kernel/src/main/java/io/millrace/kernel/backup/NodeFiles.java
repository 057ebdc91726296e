package io.millrace.kernel.backup;

import io.millrace.api.http.HttpError;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The files of the data directory that a backup needs besides the broker's data: plugins and job definitions. */
final class NodeFiles {

    /** Smaller files are hashed every time, since they may change twice within one timestamp. */
    private static final int REMEMBERED_BYTES = 1 << 16;

    private static final int MAX_ATTEMPTS = 100;
    private static final String JOBS = "streams/jobs";
    /** The plugin list is hashed before the rest is listed: the files that it names were there before it. */
    private static final List<String> ROOTS = List.of("plugins/plugins.json", "plugins/files", "plugins/sources", JOBS);

    private interface Listing<T> {
        T run() throws IOException;
    }

    /** @param path relative to the data directory, with slashes */
    record File(String path, long size, String sha256) {}

    private record Version(Path path, long size, FileTime modified) {}

    private final Path data;
    private volatile Map<Version, File> hashed = Map.of();

    NodeFiles(Path data) {
        this.data = data;
    }

    List<File> list() throws IOException {
        return retrying(this::listOnce);
    }

    /** Starts again if a file vanishes. Skipping it could leave a plugin list without the file that it names. */
    private static <T> T retrying(Listing<T> listing) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return listing.run();
            } catch (NoSuchFileException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private List<File> listOnce() throws IOException {
        List<File> files = new ArrayList<>();
        Map<Version, File> current = new HashMap<>();
        for (String root : ROOTS) {
            for (Path path : filesIn(root)) {
                Version version = new Version(path, Files.size(path), Files.getLastModifiedTime(path));
                File known = version.size < REMEMBERED_BYTES ? null : hashed.get(version);
                files.add(known == null ? hash(path) : known);
                current.put(version, files.getLast());
            }
        }
        hashed = current;
        return files;
    }

    private File hash(Path file) throws IOException {
        MessageDigest digest = sha256();
        long size = Files.copy(file, new DigestOutputStream(OutputStream.nullOutputStream(), digest));
        return new File(name(file), size, HexFormat.of().formatHex(digest.digest()));
    }

    /** Serves only the files that {@link #list} names. */
    byte[] read(String path, long from, int maxBytes) throws IOException {
        Path file = retrying(this::paths).stream()
                .filter(candidate -> name(candidate).equals(path))
                .findFirst()
                .orElseThrow(() -> new NoSuchFileException(path + " is not a file of a backup, or has been removed"));
        if (from < 0 || from > Files.size(file)) {
            throw new HttpError(400, "from=" + from + " is outside of " + path);
        }
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(from);
            return in.readNBytes(maxBytes);
        }
    }

    private List<Path> paths() throws IOException {
        List<Path> paths = new ArrayList<>();
        for (String root : ROOTS) {
            paths.addAll(filesIn(root));
        }
        return paths;
    }

    private List<Path> filesIn(String name) throws IOException {
        if (!Files.exists(data.resolve(name))) {
            return List.of();
        }
        try (Stream<Path> tree = Files.walk(data.resolve(name))) {
            return tree.filter(file -> !name.equals(JOBS) || file.toString().endsWith(".json"))
                    .filter(Files::isRegularFile)
                    .sorted()
                    .toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private String name(Path file) {
        return data.relativize(file).toString().replace('\\', '/');
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
