package io.millrace.itest.packaging;

import io.millrace.itest.support.HostNetwork;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Stands in for a container of the image: a process of an unprivileged user in a host's network namespace, with mounts,
 * environment and name resolution of its own. Needs root.
 *
 * @param volumes directories by mount path, which must be {@code /tmp} or below {@code /run} or {@code /var/lib}
 * @param hosts the file that replaces DNS; changes to its content take effect at once
 */
record Container(
        HostNetwork.Host host, int user, Map<String, String> environment, Map<String, Path> volumes, Path hosts) {

    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final String HOME = "/run/image/millrace";
    private static final String JDK = "/run/image/jdk";

    Process start(List<String> command, Path output) throws IOException {
        return new ProcessBuilder(inside(command))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    /** Like {@code kubectl exec}. */
    Result run(List<String> command) throws IOException, InterruptedException {
        return Result.of(TIMEOUT, inside(command), Map.of());
    }

    Result run(String command) throws IOException, InterruptedException {
        return run(List.of(command.split(" ")));
    }

    private List<String> inside(List<String> command) throws IOException {
        Path filesOnly = Files.writeString(hosts.resolveSibling("nsswitch.conf"), "hosts: files\n");
        List<String> script = new ArrayList<>(List.of(
                "mount --bind '" + hosts + "' /etc/hosts",
                "mount --bind '" + filesOnly + "' /etc/nsswitch.conf",
                "mount -t tmpfs -o mode=755 tmpfs /run",
                bind(Millrace.home().toAbsolutePath(), HOME),
                bind(Path.of(System.getProperty("java.home")), JDK),
                "mount -t tmpfs -o mode=755 tmpfs /var/lib"));
        // /tmp is covered last: the other volumes may be there.
        volumes.entrySet().stream()
                .sorted((one, other) -> Boolean.compare(
                        one.getKey().equals("/tmp"), other.getKey().equals("/tmp")))
                .forEach(volume -> script.add(bind(volume.getValue(), volume.getKey())));
        script.addAll(List.of("cd /", "exec \"$@\""));
        List<String> line = new ArrayList<>(host.command());
        line.addAll(List.of("unshare", "--mount", "--propagation", "private"));
        line.addAll(List.of("sh", "-ec", String.join("\n", script), "container"));
        line.addAll(List.of("setpriv", "--reuid=" + user, "--regid=" + user, "--clear-groups", "--no-new-privs"));
        line.addAll(List.of("env", "-i", "PATH=" + HOME + "/bin:/usr/bin:/bin", "JAVA_HOME=" + JDK));
        // Several nodes share this machine's cores.
        Map<String, String> variables = new TreeMap<>(environment);
        variables.merge("MILLRACE_OPTS", "-XX:TieredStopAtLevel=1", (given, added) -> given + " " + added);
        variables.forEach((name, value) -> line.add(name + "=" + value));
        line.addAll(command);
        return line;
    }

    private static String bind(Path source, String target) {
        return "mkdir -p " + target + "; mount --bind '" + source + "' " + target;
    }

    /** Creates an empty volume that the user can write to. */
    static Path volume(Path parent, int user) throws IOException {
        Path volume = Files.createTempDirectory(parent, "volume");
        Files.setAttribute(volume, "unix:uid", user);
        return volume;
    }
}
