package io.millrace.broker.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.millrace.broker.log.ThinDisk;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreFailedSyncTest {

    private static final Member SELF = new Member(1, new Uuid(0, 1), "one:1", true);
    private static final Snapshot INITIAL = new Snapshot(1, 1, new Members(List.of(SELF)), new byte[] {7});

    @Test
    void anEntryThatANewProcessFindsInThePageCacheSurvivesAReboot(@TempDir Path temporary) throws Exception {
        try (ThinDisk disk = ThinDisk.mount(temporary)) {
            Path directory = Files.createDirectory(disk.path().resolve("quorum"));
            try (Store store = Store.create(directory, SELF, INITIAL, FileChannel::open)) {
                disk.fillPool();
                assertThatIOException().isThrownBy(() -> store.write(entryAfter(1)));
            }
            disk.freePool();
            try (Store store = Store.open(directory, SELF, false, FileChannel::open)) {
                assertThat(store.log(new Rules()).lastIndex()).isEqualTo(2);
                store.write(entryAfter(2));
            }

            disk.dropCaches();

            try (Store store = Store.open(directory, SELF, false, FileChannel::open)) {
                assertThat(store.log(new Rules()).lastIndex()).isEqualTo(3);
            }
        }
    }

    private static Effects entryAfter(long index) {
        byte[] value = new byte[50_000];
        Arrays.fill(value, (byte) 1);
        return new Effects(
                null, null, new EntryBatch(index, 1, List.of(new Entry(1, Entry.Kind.DATA, value))), List.of());
    }
}
