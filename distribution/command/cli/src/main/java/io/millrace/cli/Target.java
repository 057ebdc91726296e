package io.millrace.cli;

import io.millrace.launcher.Instance;
import io.millrace.launcher.StartingNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The running platform that a command is about. */
final class Target {

    private static final String VARIABLE = "MILLRACE_DATA";

    @Option(names = "--data", paramLabel = "DIR",
            description = "Data directory of the running node (default: $$MILLRACE_DATA, or data, or that of the node that you started on this machine).")
    private Path data;

    /** The node runs, but cannot serve commands yet. */
    static final class StillStarting extends IOException {

        private static final long serialVersionUID = 1L;

        StillStarting(String message) {
            super(message);
        }
    }

    /** The folder that is named, by {@code --data} or else the environment, or the default. */
    static Path folder(Path option) {
        String variable = System.getenv(VARIABLE);
        Path named = option != null ? option : Path.of(variable == null || variable.isBlank() ? "data" : variable);
        return named.toAbsolutePath().normalize();
    }

    /** @param data null if it is not given */
    static Target of(Path data) {
        Target target = new Target();
        target.data = data;
        return target;
    }

    boolean isNamed() {
        return data != null;
    }

    /** The process on the folder that is named or the default, and on no other: for what nobody wants to happen elsewhere. It may still be starting. */
    long exactly() throws IOException {
        Path folder = folder(data);
        return pidOn(folder).orElseThrow(() -> new IOException(nothingOn(folder, StartedNodes.ofUser().running())));
    }

    static Optional<Long> pidOn(Path folder) {
        return StartingNode.on(folder).map(StartingNode::pid).or(() -> Instance.on(folder).map(Instance::pid));
    }

    /** @return empty if none was named, and the user has started none */
    Optional<Instance> find() throws IOException {
        Path folder = data();
        Optional<StartingNode> starting = StartingNode.on(folder);
        if (starting.isPresent()) {
            throw new StillStarting(starting.get().describe(folder));
        }
        Optional<Instance> found = Instance.on(folder);
        String variable = System.getenv(VARIABLE);
        if (found.isEmpty() && (data != null || variable != null && !variable.isBlank())) {
            throw new IOException(nothingOn(folder, List.of()));
        }
        return found;
    }

    Path data() throws IOException {
        Path folder = folder(data);
        String variable = System.getenv(VARIABLE);
        boolean named = data != null || variable != null && !variable.isBlank();
        return named || pidOn(folder).isPresent() ? folder : oneOf(folder, StartedNodes.ofUser().running());
    }

    /**
     * The one that was started last, if all are of one cluster: then any can be asked.
     *
     * @throws IOException where a topic might be deleted on the wrong one
     */
    static Path oneOf(Path here, List<Path> running) throws IOException {
        Set<Optional<String>> clusters = running.stream().map(Instance::cluster).collect(Collectors.toSet());
        if (running.size() > 1 && (clusters.size() > 1 || clusters.contains(Optional.<String>empty()))) {
            throw new IOException(nothingOn(here, running));
        }
        return running.isEmpty() ? here : running.getLast();
    }

    static String nothingOn(Path folder, List<Path> running) {
        if (Files.isDirectory(folder) && !Files.isExecutable(folder)) {
            return "only its owner can read the data directory " + folder + "; run the command as that user, or pass --url instead";
        }
        return "no Millrace node is running in the data directory " + folder + (running.isEmpty()
                ? "; start one with 'millrace start', or specify its directory with --data or " + VARIABLE
                : "; start it with 'millrace start', or select one of your running nodes with --data: " + String.join(", ", running.stream().map(Path::toString).toList()));
    }
}
