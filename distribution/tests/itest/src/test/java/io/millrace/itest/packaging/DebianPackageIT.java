package io.millrace.itest.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PageBlock;
import io.millrace.itest.support.Result;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Installs, upgrades and removes the package from {@code distribution/deb/build} as docs/start/installation.md describes. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag(Suite.COMPAT)
class DebianPackageIT {

    private static final Path DISTRIBUTION = Path.of("..", "..");
    /**
     * Builds the next version of the package, with a change in a file that users rarely edit. A plain file blocks the
     * cache directory, so the upgrade skips the startup recording, which would double the test's time.
     */
    private static final String NEXT_VERSION = """
        set -e
        cd /tmp
        dpkg-deb --raw-extract millrace_1.deb next
        sed -i 's/^Version: .*/&+next/' next/DEBIAN/control
        echo '<!-- next -->' >> next/etc/millrace/logback.xml
        touch next/usr/share/millrace/cache
        dpkg-deb -Znone --build next millrace_2.deb
        """;

    @TempDir
    private Path directory;

    private static Path build() throws IOException, InterruptedException {
        Result built = Result.of(
                Duration.ofMinutes(2), List.of(DISTRIBUTION.resolve("deb/build").toString()), Map.of());
        assertThat(built.exitCode()).as(built.output()).isZero();
        try (Stream<Path> files = Files.list(DISTRIBUTION.resolve("assembly/target"))) {
            return files.filter(file -> file.toString().endsWith(".deb"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** Returns the commands of the page's block that starts with the prefix. */
    private static List<String> commandsOfPage(String prefix) throws IOException {
        return PageBlock.of(Files.readString(Path.of("..", "..", "..", "docs", "start/installation.md"))).stream()
                .map(PageBlock::text)
                .filter(block -> block.startsWith(prefix))
                .findFirst()
                .orElseThrow()
                .lines()
                .map(line -> line.replaceFirst("^sudo ", ""))
                .toList();
    }

    /** Polls the service's log, because a status command would take longer than the startup. */
    private static void awaitNode(DebianMachine machine) throws IOException, InterruptedException {
        machine.run(
                "cd /run; for i in $(seq 1200); do ! grep -q '^Millrace ready' millrace.service.log || exit 0; sleep"
                        + " 0.1; done; cat millrace.service.log; exit 1");
    }

    private static String process(DebianMachine machine) throws IOException, InterruptedException {
        String processes = machine.run("ps -o pid=,user= -C java").strip();
        assertThat(processes).endsWith(" millrace").doesNotContain("\n");
        return processes;
    }

    @Test
    void aServiceIsInstalledSecuredUpgradedAndRemoved() throws Exception {
        try (DebianMachine machine = DebianMachine.start(directory, "the Debian package")) {
            machine.put(build(), "/tmp/millrace_1.deb");
            List<String> install = commandsOfPage("sudo apt install");
            machine.run("cd /tmp && " + install.getFirst());
            assertThat(machine.run("cd /etc/millrace && stat -c '%U:%G %a %n' . * /var/lib/millrace"
                                    + " /usr/share/millrace")
                            .lines())
                    .containsExactly(
                            "root:root 755 .",
                            "root:millrace 2750 connectors",
                            "root:millrace 2750 jobs",
                            "root:root 644 logback.xml",
                            "root:millrace 640 millrace.properties",
                            "millrace:millrace 700 /var/lib/millrace",
                            "root:root 755 /usr/share/millrace");
            assertThat(machine.run("find /usr/share/millrace ! -user root -o -perm /go+w ! -type l"))
                    .isEmpty();
            assertThat(machine.run("if command -v systemd-analyze >/dev/null; then systemd-analyze verify"
                            + " millrace.service 2>&1; fi"))
                    .isEmpty();
            awaitNode(machine);
            String nobody = "cd / && setpriv --reuid nobody --regid nogroup --clear-groups env HOME=/nonexistent ";
            assertThat(machine.run(nobody + install.getLast())).contains("localhost:9092");
            machine.run(nobody + "millrace topic create orders");
            machine.run(nobody + "millrace produce orders tea");
            String process = process(machine);

            machine.run("echo num.partitions=3 >> /etc/millrace/millrace.properties");
            List<String> secure = commandsOfPage("sudo millrace secure");
            machine.run(secure.getFirst());
            machine.run(secure.getLast());
            awaitNode(machine);
            assertThat(machine.run("millrace user add shop --write orders --data /var/lib/millrace"))
                    .contains("user shop has the password");
            assertThat(process(machine)).isNotEqualTo(process);
            process = process(machine);

            machine.run(NEXT_VERSION);
            machine.run("cd /tmp && apt install ./millrace_2.deb");
            awaitNode(machine);
            assertThat(process(machine)).isNotEqualTo(process);
            assertThat(machine.run("millrace consume orders --data /var/lib/millrace"))
                    .isEqualTo("tea\n");
            assertThat(machine.run("millrace topic create later --data /var/lib/millrace && millrace topic describe"
                                    + " later --data /var/lib/millrace")
                            .lines()
                            .filter(line -> line.matches("\\d .*")))
                    .as("partitions from the administrator's setting")
                    .hasSize(3);
            assertThat(machine.run("tail -n 1 /etc/millrace/logback.xml")).isEqualTo("<!-- next -->\n");

            machine.run("apt remove -y millrace");
            assertThat(machine.call("ps -C java").exitCode())
                    .as("no node is running")
                    .isEqualTo(1);
            assertThat(machine.run("cat /etc/millrace/millrace.properties")).contains("num.partitions=3\n");
            assertThat(machine.run("ls /var/lib/millrace")).isNotEmpty();
            assertThat(machine.call("ls /usr/share/millrace /usr/bin/millrace /usr/lib/systemd/system/millrace.service")
                            .output()
                            .lines())
                    .hasSize(3)
                    .allMatch(line -> line.endsWith("No such file or directory"));

            assertThat(machine.run("apt purge -y millrace")).contains("The data in /var/lib/millrace was kept");
            assertThat(machine.run("ls /var/lib/millrace")).isNotEmpty();
            assertThat(machine.run("find /etc /usr /var/lib/systemd -name '*millrace*'"))
                    .isEmpty();
        }
    }

    @Test
    void thePackageIncludesTheLicensesOfItsContents() throws Exception {
        assumeTrue(
                Files.isExecutable(Path.of("/usr/bin/dpkg-deb")),
                "the package is not built: dpkg-deb is not installed");
        List<String> extract = List.of("dpkg-deb", "--extract", build().toString(), directory.toString());
        Result extracted = Result.of(Duration.ofMinutes(2), extract, Map.of());
        assertThat(extracted.exitCode()).as(extracted.output()).isZero();

        Path doc = directory.resolve("usr/share/doc/millrace");
        String copyright = Files.readString(doc.resolve("copyright"));
        assertThat(copyright).contains("/usr/share/common-licenses/Apache-2.0");
        for (String name : LicenseIndex.licenseFiles(Millrace.home())) {
            Path assembled = Millrace.home().resolve(name);
            assertThat(directory.resolve("usr/share/millrace").resolve(name)).hasSameBinaryContentAs(assembled);
            assertThat(doc.resolve(name)).hasSameBinaryContentAs(assembled);
            // Debian's policy requires packages to refer to the system's copy of the Apache License.
            if (!name.equals("LICENSE")) {
                assertThat(copyright.contains(Files.readString(assembled)))
                        .as("copyright contains " + name)
                        .isTrue();
            }
        }
    }
}
