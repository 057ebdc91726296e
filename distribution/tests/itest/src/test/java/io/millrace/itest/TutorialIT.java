package io.millrace.itest;

import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the pages about stream jobs. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag(Suite.COMPAT)
class TutorialIT {

    @TempDir
    private Path directory;

    @Test
    void theWordCountRunsAsItsPageSays() throws Exception {
        try (PageReader reader = new PageReader(directory.resolve("reader"))) {
            reader.read(
                    "docs/streams.md",
                    directory.resolve("streams"),
                    Map.of(
                            "millrace plugin install", "millrace start --background\n+",
                            "{\"name\": \"wordcount\"",
                                    "cp $BLOCK job.json\nmillrace job delete wordcount\nmillrace job create job.json",
                            "millrace plugin update", "cp wordcount-1.0.0.jar wordcount-1.1.0.jar\n+"));
            reader.assertAllExamplesPassed();
        }
    }
}
