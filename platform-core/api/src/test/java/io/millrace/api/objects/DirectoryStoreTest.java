package io.millrace.api.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is particular to a directory. {@code ObjectStoreContract} has what all stores share. */
class DirectoryStoreTest {

    private static final int INCREMENTS = 50;

    @TempDir
    Path temporary;

    private Path root;
    private ObjectStore store;

    @BeforeEach
    void open() throws IOException {
        root = temporary.resolve("new/a store");
        store = ObjectStores.open("file://" + root, Map.of());
    }

    @Test
    void readingDoesNotCreateTheDirectory() throws IOException {
        assertThatThrownBy(() -> store.get("a")).hasMessageContaining("does not exist");
        assertThat(root).doesNotExist();

        ObjectStores.check(store);

        assertThat(store.list("")).isEmpty();
    }

    @Test
    void anUnmountedDirectoryIsNotAnEmptyStore() throws IOException {
        store.put("a/b", new byte[1]);
        Path away = Files.move(root, temporary.resolve("away"));
        Files.createDirectory(root);

        for (ThrowingCallable call : List.<ThrowingCallable>of(
                () -> store.get("a/b"),
                () -> store.read("a/b", 0, 1),
                () -> store.list(""),
                () -> store.list("a/"),
                () -> store.directories(""),
                () -> store.put("c", new byte[1]),
                () -> store.compareAndSet("a/b", null, new byte[1]),
                () -> store.copy("a/b", "c"),
                () -> store.delete("a/b"))) {
            assertThatThrownBy(call)
                    .isNotInstanceOf(NoSuchFileException.class)
                    .hasMessageContaining("mount its file system again");
        }

        Files.delete(root);
        Files.move(away, root);
        assertThat(store.get("a/b")).isPresent();
    }

    @Test
    void onlyTheOwnerHasAccess() throws IOException {
        store.put("a/b", new byte[1]);

        assertThat(permissions(root)).isEqualTo("rwx------");
        assertThat(permissions(root.resolve("a"))).isEqualTo("rwx------");
        assertThat(permissions(root.resolve("a/b"))).isEqualTo("rw-------");
    }

    @Test
    void aCopyIsAHardLink() throws IOException {
        store.put("a", new byte[1]);
        store.copy("a", "b/c");

        assertThat(Files.isSameFile(root.resolve("a"), root.resolve("b/c"))).isTrue();
    }

    @Test
    void abandonedWritesAndEmptyDirectoriesAreRemoved() throws IOException {
        Files.createFile(Files.createDirectories(root.resolve(".millrace")).resolve("1000-killed.tmp"));

        store.put("a/b/c", new byte[1]);
        store.copy("a/b/c", "a/b/c");
        store.compareAndSet("a/b/c", null, new byte[2]);
        store.delete("a/b/c");

        try (Stream<Path> left = Files.walk(root)) {
            assertThat(left.filter(path -> !path.toString().endsWith(".lock")))
                    .containsExactly(root, root.resolve(".millrace"));
        }
    }

    @Test
    void processesLoseNoUpdate() throws Exception {
        store.put("counter", new byte[4]);
        Process other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Incrementer.class.getName(),
                        root.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        int own = 0;
        for (; other.isAlive(); own++) {
            increment(store);
        }

        assertThat(other.exitValue()).isZero();
        assertThat(ByteBuffer.wrap(store.get("counter").orElseThrow().bytes()).getInt())
                .isEqualTo(own + INCREMENTS);
    }

    @Test
    void invalidUrlsAndOptionsAreRejected() {
        for (String url : List.of("", "gs://bucket", "file://host/dir", "file:dir", "https://user:hidden@host/")) {
            assertThatThrownBy(() -> ObjectStores.open(url, Map.of()))
                    .hasMessageContaining("use s3://bucket/prefix")
                    .hasMessageNotContaining("hidden");
        }
        assertThatThrownBy(() -> ObjectStores.open(root.toString(), Map.of("secret.key", "hidden")))
                .hasMessageContaining("secret.key")
                .hasMessageNotContaining("hidden");
    }

    private static String permissions(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    private static void increment(ObjectStore store) throws IOException {
        while (true) {
            ObjectStore.Versioned current = store.get("counter").orElseThrow();
            int next = ByteBuffer.wrap(current.bytes()).getInt() + 1;
            byte[] bytes = ByteBuffer.allocate(4).putInt(next).array();
            if (store.compareAndSet("counter", current.version(), bytes).isPresent()) {
                return;
            }
        }
    }

    static final class Incrementer {
        public static void main(String[] args) throws IOException {
            ObjectStore store = ObjectStores.open(args[0], Map.of());
            for (int i = 0; i < INCREMENTS; i++) {
                increment(store);
            }
        }
    }
}
