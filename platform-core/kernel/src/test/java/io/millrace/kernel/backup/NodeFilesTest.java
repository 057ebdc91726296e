package io.millrace.kernel.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeFilesTest {

    /** Each job removes two files, so a round has fewer changes than a listing has attempts. */
    private static final int JOBS_PER_ROUND = 40;

    @Test
    void filesAreListedAndReadWhileJobsAreCreatedAndDeleted(@TempDir Path data) throws Exception {
        Path jobs = Files.createDirectories(data.resolve("streams/jobs"));
        Files.writeString(jobs.resolve("kept.json"), "{}");
        NodeFiles files = new NodeFiles(data);
        try (ExecutorService writer = Executors.newSingleThreadExecutor()) {
            for (int round = 0; round < 50; round++) {
                Future<Path> changes = writer.submit(() -> createAndDeleteJobs(jobs));
                do {
                    assertThat(files.list()).extracting(NodeFiles.File::path).contains("streams/jobs/kept.json");
                    assertThat(files.read("streams/jobs/kept.json", 0, 10)).containsExactly('{', '}');
                } while (!changes.isDone());
                changes.get();
            }
        }
    }

    private static Path createAndDeleteJobs(Path jobs) throws IOException {
        for (int job = 0; job < JOBS_PER_ROUND; job++) {
            Path draft = Files.writeString(jobs.resolve(job + ".tmp"), "{}");
            Files.delete(Files.move(draft, jobs.resolve(job + ".json"), StandardCopyOption.ATOMIC_MOVE));
        }
        return jobs;
    }
}
