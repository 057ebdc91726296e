package io.millrace.itest.tiers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.objects.ObjectStore;
import io.millrace.api.objects.ObjectStore.Entry;
import io.millrace.api.objects.ObjectStores;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** What every {@link ObjectStore} promises. Each kind of store has a subclass. */
abstract class ObjectStoreContract {

    private String prefix;
    ObjectStore store;

    abstract ObjectStore open(String prefix) throws IOException;

    /** Opens a store whose bucket or directory does not exist. */
    abstract ObjectStore openMissing() throws IOException;

    @BeforeEach
    void openStore(TestInfo test) throws IOException {
        prefix = test.getTestMethod().orElseThrow().getName();
        store = open(prefix);
        ObjectStores.check(store);
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    @Test
    void rangesAreExactOrFail() throws IOException {
        byte[] bytes = randomBytes(9_000_001);
        store.put("large", bytes);
        store.put("empty", new byte[0]);

        assertThat(read("large", 0, bytes.length)).isEqualTo(bytes);
        assertThat(read("large", bytes.length - 1, 1)).containsExactly(bytes[bytes.length - 1]);
        assertThat(read("large", 7, 2)).containsExactly(bytes[7], bytes[8]);
        assertThat(read("large", 7, 0)).isEmpty();
        assertThat(read("empty", 0, 0)).isEmpty();
        assertThat(store.get("empty").orElseThrow().bytes()).isEmpty();
        for (long position : new long[] {bytes.length - 1, bytes.length}) {
            assertThatThrownBy(() -> read("large", position, 2))
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(NoSuchFileException.class);
        }
    }

    @Test
    void aMissingKeyIsNotAMissingStore() throws IOException {
        for (String key : List.of("missing", "missing/too")) {
            assertThat(store.get(key)).as(key).isEmpty();
            assertThatThrownBy(() -> read(key, 0, 1)).isInstanceOf(NoSuchFileException.class);
            assertThatThrownBy(() -> read(key, 0, 0)).isInstanceOf(NoSuchFileException.class);
        }
        assertThatThrownBy(() -> store.copy("missing", "copy")).isInstanceOf(NoSuchFileException.class);
        store.delete("missing");

        try (ObjectStore missing = openMissing()) {
            assertThatThrownBy(() -> missing.get("key")).isExactlyInstanceOf(IOException.class);
            assertThatThrownBy(() -> missing.read("key", 0, 1)).isExactlyInstanceOf(IOException.class);
            assertThatThrownBy(() -> missing.list("")).isExactlyInstanceOf(IOException.class);
            assertThatThrownBy(() -> missing.directories("")).isExactlyInstanceOf(IOException.class);
        }
    }

    @Test
    void contentThatFailsOrHasAnotherLengthIsNotStored() throws IOException {
        store.put("key", bytes("old"));
        InputStream failing = InputStream.nullInputStream();
        failing.close();

        for (int length : new int[] {2, 4}) {
            assertThatThrownBy(() -> store.put("key", length, () -> new ByteArrayInputStream(bytes("new"))))
                    .hasMessageContaining("declared " + length + " bytes");
        }
        assertThatThrownBy(() -> store.put(
                        "key", 4, () -> new SequenceInputStream(new ByteArrayInputStream(bytes("new")), failing)))
                .hasMessageContaining("Stream closed");
        assertThat(text("key")).isEqualTo("old");
    }

    @Test
    void aConditionalWriteNeedsTheCurrentVersion() throws IOException {
        String first = store.compareAndSet("key", null, bytes("1")).orElseThrow();
        assertThat(store.get("key").orElseThrow().version()).isEqualTo(first);
        assertThat(store.compareAndSet("key", null, bytes("x"))).isEmpty();
        String second = store.compareAndSet("key", first, bytes("2")).orElseThrow();
        assertThat(store.compareAndSet("key", first, bytes("x"))).isEmpty();
        assertThat(text("key")).isEqualTo("2");

        store.delete("key");

        assertThat(store.compareAndSet("key", second, bytes("x"))).isEmpty();
        assertThat(store.get("key")).isEmpty();
    }

    @Test
    void oneOfSeveralConcurrentWritersWins() throws Exception {
        try (ExecutorService threads = Executors.newFixedThreadPool(6)) {
            for (int round = 0; round < 5; round++) {
                String version =
                        store.get("key").map(ObjectStore.Versioned::version).orElse(null);
                List<Callable<Optional<String>>> writers = IntStream.range(round * 6, round * 6 + 6)
                        .<Callable<Optional<String>>>mapToObj(
                                n -> () -> store.compareAndSet("key", version, bytes("" + n)))
                        .toList();

                assertThat(threads.invokeAll(writers).stream()
                                .map(Future::resultNow)
                                .flatMap(Optional::stream))
                        .containsExactly(store.get("key").orElseThrow().version());
            }
        }
    }

    @Test
    void listingsAreOrderedAndStayWithinThePrefix() throws IOException {
        List<String> keys = List.of("a-b/x", "a.b", "a/b/c", "a/d", "ab/ü +%2F&=.log", "z");
        for (String key : keys.reversed()) {
            store.put(key, bytes(key));
        }
        try (ObjectStore neighbor = open(prefix + "2")) {
            neighbor.put("other", bytes("x"));
        }

        assertThat(store.list("")).extracting(Entry::key).isEqualTo(keys);
        assertThat(store.list("")).allMatch(entry -> entry.size() == bytes(entry.key()).length);
        assertThat(store.list("a/")).extracting(Entry::key).containsExactly("a/b/c", "a/d");
        assertThat(store.list("none/")).isEmpty();
        assertThat(store.directories("")).startsWith("a", "a-b", "ab").doesNotContain("z");
        assertThat(store.directories("a/")).containsExactly("b");
    }

    @Test
    void aCopyOutlivesItsSource() throws IOException {
        store.put("from/ü +%", bytes("content"));
        store.put("to", bytes("replaced"));
        store.copy("from/ü +%", "to");
        store.copy("to", "to");
        store.put("from/ü +%", bytes("changed"));
        store.delete("from/ü +%");

        assertThat(text("to")).isEqualTo("content");
    }

    @Test
    void keysCannotLeaveThePrefix() {
        for (String key :
                List.of("", "/a", "../a", "a/../../b", "a//b", "a/", "./a", "a\\b", "a\0", ".millrace/0.lock")) {
            assertThatThrownBy(() -> store.put(key, new byte[1])).isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> store.get(key)).isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> store.delete(key)).isInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(() -> store.list("../")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> store.directories("a")).isInstanceOf(IllegalArgumentException.class);
    }

    String text(String key) throws IOException {
        return new String(store.get(key).orElseThrow().bytes(), UTF_8);
    }

    private byte[] read(String key, long position, long length) throws IOException {
        try (InputStream in = store.read(key, position, length)) {
            return in.readAllBytes();
        }
    }

    static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    static byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }
}
