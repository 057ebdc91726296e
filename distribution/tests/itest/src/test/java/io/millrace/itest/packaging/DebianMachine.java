package io.millrace.itest.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.itest.support.Result;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A disposable copy of this machine for installing packages: private namespaces and an overlay over the root
 * directory, so the host stays unchanged. {@code systemctl.sh} starts services in place of systemd. Needs root, dpkg,
 * overlayfs and iproute2.
 */
final class DebianMachine implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Process process;
    private final Path root;
    private final long namespacePid;

    private DebianMachine(Process process, Path root) {
        this.process = process;
        this.root = root;
        this.namespacePid = process.children().findFirst().orElseThrow().pid();
    }

    /** Skips the test, naming {@code tested} and the reason, if the machine cannot be created. */
    static DebianMachine start(Path directory, String tested) throws IOException, InterruptedException {
        assumeTrue(
                "root".equals(System.getProperty("user.name")),
                tested + " is not tested: a private file system needs root");
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/dpkg")), tested + " is not tested: dpkg is not installed");
        assumeTrue(
                Files.isExecutable(Path.of("/usr/bin/systemctl")),
                tested + " is not tested: systemctl is not installed");
        assumeTrue(
                Files.notExists(Path.of("/etc/millrace")),
                tested + " is not tested: Millrace is installed on this machine");
        Path script = copy("debian-machine.sh", directory.resolve("debian-machine.sh"));
        Path machine = Files.createDirectory(directory.resolve("machine"));
        Process process = new ProcessBuilder(
                        "unshare",
                        "--mount",
                        "--net",
                        "--pid",
                        "--fork",
                        "--kill-child",
                        "sh",
                        script.toString(),
                        machine.toString(),
                        System.getProperty("java.home"))
                .redirectErrorStream(true)
                .start();
        StringBuilder startupOutput = new StringBuilder();
        BufferedReader output = process.inputReader();
        String line;
        while ((line = output.readLine()) != null && !line.equals("ready")) {
            startupOutput.append(line).append('\n');
        }
        assumeTrue(
                line != null,
                () -> tested + " is not tested: a private file system cannot be mounted here:\n" + startupOutput);
        DebianMachine started = new DebianMachine(process, machine.resolve("root"));
        // Packages take this directory as the sign that systemd is running.
        started.run("mv /usr/bin/systemctl /usr/bin/systemctl.real; mkdir -p /run/systemd/system");
        started.put(copy("systemctl.sh", directory.resolve("systemctl")), "/usr/bin/systemctl");
        started.run("chmod 755 /usr/bin/systemctl");
        Result state = started.call("apt-get check");
        if (state.exitCode() != 0) {
            started.close();
        }
        assumeTrue(
                state.exitCode() == 0,
                () -> tested + " is not tested: this machine has broken packages: " + state.output());
        return started;
    }

    private static Path copy(String resource, Path file) throws IOException {
        try (InputStream text = DebianMachine.class.getResourceAsStream(resource)) {
            Files.copy(text, file, StandardCopyOption.REPLACE_EXISTING);
        }
        return file;
    }

    private List<String> enter(String... command) {
        return List.of(Stream.concat(
                        Stream.of("nsenter", "--target", Long.toString(namespacePid), "--mount", "--net", "--pid"),
                        Stream.of(command))
                .toArray(String[]::new));
    }

    void put(Path file, String destination) throws IOException, InterruptedException {
        Result copied = Result.of(TIMEOUT, enter("cp", file.toAbsolutePath().toString(), root + destination), Map.of());
        assertThat(copied.exitCode()).as(copied.output()).isZero();
    }

    /** Runs a shell command as root in the machine. */
    Result call(String command) throws IOException, InterruptedException {
        return Result.of(
                TIMEOUT,
                enter(
                        "chroot",
                        root.toString(),
                        "env",
                        "-i",
                        "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
                        "LC_ALL=C.UTF-8",
                        "HOME=/root",
                        "DEBIAN_FRONTEND=noninteractive",
                        "sh",
                        "-c",
                        command),
                Map.of());
    }

    /** Runs a command that must succeed, and returns its output. */
    String run(String command) throws IOException, InterruptedException {
        Result result = call(command);
        assertThat(result.exitCode()).as("%s%n%s", command, result.output()).isZero();
        return result.output();
    }

    @Override
    public void close() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }
}
