package io.millrace.itest.workload;

import static io.millrace.itest.workload.SecuredCluster.command;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;

/** A topic that is restored from the scheduled backup, whose directory the nodes need as {@code backup.url}. */
public final class BackupLoad extends TopicLoad {

    private final Path backup;

    public BackupLoad(SecuredCluster cluster, Path backup) throws Exception {
        super(cluster, "contracts", Map.of());
        this.backup = backup;
    }

    @Override
    public String verify() throws Exception {
        assertThat(backup).as("the scheduled backup").isNotEmptyDirectory();
        Path data = cluster.first().data();
        // This generation takes the older records from those of the schedule.
        command("backup", backup, "--data", data);
        String verified = command("backup", "--verify", backup);
        command("restore", backup, "--topic", topic, "--as", "restored", "--data", data);
        assertThat(read("restored")).isEqualTo(expected());
        return acknowledged.size() + " records restored; " + verified.strip();
    }
}
