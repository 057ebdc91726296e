package io.millrace.postgres;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The server that the {@code postmaster.pid} of a data folder names. Numbers are used again, so the process may be another program, or another server. */
final class Postmaster {

    private Postmaster() {}

    /**
     * @return empty if no server of this folder runs
     * @throws IOException if a server runs of which nobody can tell
     */
    static Optional<ProcessHandle> of(Path data) throws IOException {
        Path file = data.resolve("postmaster.pid");
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        List<String> lines = Files.readAllLines(file);
        Optional<ProcessHandle> named = lines.isEmpty() || !lines.getFirst().strip().matches("\\d{1,18}") ? Optional.empty()
                : ProcessHandle.of(Long.parseLong(lines.getFirst().strip())).filter(ProcessHandle::isAlive);
        return named.isPresent() && serves(named.get(), data, file) ? named : Optional.empty();
    }

    private static boolean serves(ProcessHandle process, Path data, Path file) throws IOException {
        if (!process.info().command().map(command -> command.contains("postgres")).orElse(true)) {
            return false;
        }
        try {
            // Where there is a /proc: a server and its helpers are in their data folder.
            return Files.isSameFile(Path.of("/proc", Long.toString(process.pid()), "cwd"), data);
        } catch (IOException _) {
            List<String> arguments = List.of(process.info().arguments().orElse(new String[0]));
            int option = arguments.indexOf("-D");
            if (option >= 0 && option + 1 < arguments.size()) {
                return Path.of(arguments.get(option + 1)).equals(data);
            }
            if (!process.isAlive()) {
                return false;
            }
            throw new IOException("process " + process.pid() + " may or may not be the PostgreSQL server of " + data + "; stop it, or delete " + file
                    + " if the process is unrelated to that directory");
        }
    }
}
