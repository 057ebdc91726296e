package io.millrace.broker.metadata;

import io.millrace.api.health.HealthCheck;
import io.millrace.api.metrics.Meter;
import io.millrace.api.metrics.Meters;
import io.millrace.api.metrics.Tags;
import io.millrace.broker.log.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports that a standalone node's metadata journal had a damaged end although no crash explains it. Replay truncates
 * the evidence, so a flag file keeps the finding until the operator deletes it. The file is empty to fit on a full disk.
 */
public record MetadataLoss(Path journal) implements HealthCheck {

    private static final Logger LOG = LoggerFactory.getLogger(MetadataLoss.class);

    /** Durable on return. Call before truncating the journal. */
    void record() throws IOException {
        DurableFile.replace(flag(), "");
        LOG.error(detail());
    }

    public void register(Meters meters) {
        Meter incomplete = Meter.gauge(
                "millrace_metadata_journal_incomplete",
                "1 if a standalone node's metadata journal was damaged after a clean shutdown, until the finding is cleared.");
        meters.gauge(incomplete, Tags.NONE, () -> findings().size());
    }

    @Override
    public List<Finding> findings() {
        return Files.exists(flag()) ? List.of(new Finding("metadata", "journal", State.DEGRADED, detail())) : List.of();
    }

    private String detail() {
        return "the end of " + journal + " was damaged after a clean shutdown, so the last changes to topics, settings,"
                + " users and ACLs may be lost; check the disk, repeat those changes, then delete " + flag();
    }

    private Path flag() {
        return journal.resolveSibling(journal.getFileName() + ".incomplete");
    }
}
