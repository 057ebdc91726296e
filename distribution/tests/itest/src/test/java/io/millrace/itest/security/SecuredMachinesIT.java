package io.millrace.itest.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.HostNetwork;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PageBlock;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Creates a secured cluster on several machines by running the commands of docs/operate/security.md on each of them. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag(Suite.COMPAT)
@SeveralNodes
class SecuredMachinesIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    /** Settings are in the working directory, as in an unpacked archive. A sibling directory is the other machine. */
    private static final String SCRIPT = """
        set -e
        scp() { cp -r "$2" "../b/${3#b.example.org:}"; }
        millrace() {
            case "$*" in
                *--etc*) ;;
                secure* | start*) set -- "$@" --etc etc ;;
            esac
            '%s/bin/millrace' "$@"
        }
        %s
        """;

    @TempDir
    private Path directory;

    private String shell(HostNetwork.Host host, String machine, String commands)
            throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(host.command());
        Path workingDirectory = Files.createDirectories(directory.resolve(machine));
        line.addAll(
                List.of("bash", "-c", "cd '" + workingDirectory + "'\n" + SCRIPT.formatted(Millrace.home(), commands)));
        Result result = Result.of(
                TIMEOUT,
                line,
                Map.of(
                        "MILLRACE_OPTS",
                        "-Djdk.net.hosts.file=" + directory.resolve("hosts"),
                        "XDG_STATE_HOME",
                        workingDirectory.resolve("state").toString(),
                        "MILLRACE_URL",
                        "",
                        "MILLRACE_DATA",
                        ""));
        assertThat(result.exitCode()).as("%s%n%s", commands, result.output()).isZero();
        return result.output();
    }

    @Test
    void aSecondMachineJoinsWithTheDirectoryCreatedForIt() throws Exception {
        List<String> blocks =
                PageBlock.of(Files.readString(Path.of("..", "..", "..", "docs", "operate/security.md"))).stream()
                        .map(PageBlock::text)
                        .toList();
        String[] joining = blocks.stream()
                .filter(block -> block.startsWith("millrace secure --node a"))
                .findFirst()
                .orElseThrow()
                .split("\n\n");
        assertThat(joining).as("the commands for a, then those for b").hasSize(2);
        String renewing = blocks.stream()
                .filter(block -> block.startsWith("millrace secure --node b"))
                .findFirst()
                .orElseThrow();
        Files.createDirectories(directory.resolve("b"));
        try (HostNetwork network = HostNetwork.create(2, "a secured cluster on several machines")) {
            Files.writeString(
                    directory.resolve("hosts"),
                    "127.0.0.1 localhost\n%s a.example.org\n%s b.example.org\n"
                            .formatted(
                                    network.host(0).address(), network.host(1).address()));
            try {
                shell(network.host(0), "a", joining[0]);
                shell(network.host(1), "b", joining[1]);
                shell(network.host(0), "a", "millrace topic create orders --replicas 2 && millrace produce orders tea");
                assertThat(shell(network.host(0), "a", "millrace topic describe orders"))
                        .as("replicas on both")
                        .containsPattern("\\[(1, 2|2, 1)]");
                assertThat(shell(
                                network.host(0),
                                "a",
                                "millrace consume orders --bootstrap b.example.org:9092 --client-config"
                                        + " etc/tls/admin.properties"))
                        .isEqualTo("tea\n");

                Path certificate = directory.resolve("b/node-b/tls/node.crt");
                String before = Files.readString(certificate);
                shell(network.host(0), "a", renewing);
                assertThat(Files.readString(certificate)).isNotEqualTo(before);
                assertThat(shell(network.host(1), "b", "millrace status"))
                        .as("the node keeps running")
                        .contains("b.example.org:9092");
            } finally {
                for (String machine : List.of("b", "a")) {
                    Millrace.command(
                            TIMEOUT,
                            "stop",
                            "--data",
                            directory.resolve(machine).resolve("data").toString());
                }
            }
        }
    }
}
