package io.millrace.hosted;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JobStateDirectoryTest {

    @Test
    void deleteRemovesAllStateAndReturnsItsSizeWithoutGlobalTables(@TempDir Path directory) throws Exception {
        Path job = directory.resolve("job");
        Files.createDirectories(job.resolve("0_0/rocksdb/counts"));
        Files.createDirectories(job.resolve("global/rocksdb/names"));
        Files.write(job.resolve("0_0/rocksdb/counts/1.sst"), new byte[70]);
        Files.write(job.resolve("global/rocksdb/names/1.sst"), new byte[500]);
        JobStateDirectory state = new JobStateDirectory(job);
        assertThat(state.delete("job")).isEqualTo(70);
        assertThat(job).doesNotExist();
        assertThat(state.delete("job")).isZero();
    }
}
