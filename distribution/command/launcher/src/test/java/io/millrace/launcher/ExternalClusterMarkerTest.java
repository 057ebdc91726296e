package io.millrace.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExternalClusterMarkerTest {

    @TempDir
    private Path data;

    @Test
    void theDirectoryOfAnEarlierReleaseIsRefusedWithWhatItKnows() throws Exception {
        ExternalClusterMarker marker = new ExternalClusterMarker(data);
        write("member.id", "1\n");
        assertThatThrownBy(() -> marker.check(false))
                .hasMessageContainingAll("an external Kafka cluster", "--kafka HOST:PORT", "--connect-distributed");
        write("state-topics.properties", "Xy-1/millrace-configs=abc\nXy-1/millrace-status=def\n");
        write(
                "logs/millrace.log",
                "- works on the Kafka cluster Xy-1 at old:1\n- connected to the Kafka cluster Xy-1 at a:1,b:2\n");
        assertThatThrownBy(() -> marker.check(false))
                .hasMessageContainingAll("cluster at a:1,b:2 (id Xy-1)", "--kafka a:1,b:2", "--data");
        assertThat(marker.check(true)).isEmpty();
    }

    @Test
    void aBrokerKeepsStartingUntilTheNodeHasReachedAnExternalCluster() throws Exception {
        ExternalClusterMarker marker = new ExternalClusterMarker(data);
        write("broker/meta.properties", "version=1\n");
        assertThat(marker.check(false)).isEmpty();
        assertThat(marker.check(true)).get().asString().contains("has run the built-in broker");
        write("member.id", "1\n");
        assertThat(marker.check(false)).get().asString().contains("now starts the built-in broker");

        marker.write(Map.of(Options.KAFKA, "a:1", Options.WORKER, "/etc/worker.properties"));
        assertThat(marker.check(true)).isEmpty();
        assertThatThrownBy(() -> marker.check(false))
                .hasMessageContainingAll("at a:1", "--connect-distributed /etc/worker.properties");

        Files.delete(data.resolve("member.id"));
        assertThat(marker.check(false)).isEmpty();
        assertThat(marker.check(true)).isPresent();
    }

    private void write(String name, String content) throws IOException {
        Files.createDirectories(data.resolve(name).getParent());
        Files.writeString(data.resolve(name), content);
    }
}
