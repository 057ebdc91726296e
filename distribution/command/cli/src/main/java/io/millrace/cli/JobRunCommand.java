package io.millrace.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "run",
        mixinStandardHelpOptions = true,
        description = {
            "Install a Kafka Streams program and run its main() as a job. Arguments after -- go to main().",
            "If the job exists, update it to this jar, and roll back if the new version fails."
        })
final class JobRunCommand implements Callable<Integer> {

    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    private static final long POLL_INTERVAL_MS = 100;
    private static final Set<Object> FAILED_STATES = Set.of("FAILED", "RESTARTING");

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Mixin
    private RestTarget target;

    @Mixin
    private Output output;

    @Mixin
    private PluginFile source;

    @Parameters(
            paramLabel = "KEY=VALUE",
            index = "1..*",
            description = "Settings that override the program's own, followed by -- and the program's arguments.")
    private List<String> words = List.of();

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "The job's name (default: the jar's, without version).")
    private String name;

    @Option(names = "--main", paramLabel = "CLASS", description = "The main class (default: the jar's Main-Class).")
    private String mainClass;

    @Option(
            names = "-D",
            paramLabel = "KEY=VALUE",
            mapFallbackValue = "",
            description = "A system property of this job.")
    private Map<String, String> systemProperties = Map.of();

    @Mixin
    private JobEnvironment environment;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Map<String, Object> definition = definition();
        Rest rest = target.rest();
        String job =
                source.fetched(System.err::println, (file, signature) -> deploy(rest, definition, file, signature));
        Map<?, ?> status = awaitStart(rest, job);
        String detail = status.get("detail").toString();
        output.printResult(job + " is " + status.get("state") + (detail.isEmpty() ? "" : ": " + detail), status);
        return FAILED_STATES.contains(status.get("state")) ? 1 : 0;
    }

    private Map<String, Object> definition() throws IOException {
        List<String> line = spec.commandLine().getParseResult().originalArgs();
        int arguments = line.contains("--") ? line.size() - line.indexOf("--") - 1 : 0;
        if (arguments > words.size()) {
            throw new CommandLine.ParameterException(spec.commandLine(), "specify the jar before --");
        }
        List<String> settings = words.subList(0, words.size() - arguments);
        Optional<String> stray =
                settings.stream().filter(word -> word.indexOf('=') < 1).findFirst();
        if (stray.isPresent()) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(),
                    stray.get() + " is not a KEY=VALUE setting; put the program's arguments after --");
        }
        Map<String, Object> definition = new LinkedHashMap<>();
        if (mainClass != null) {
            definition.put("main", mainClass);
        }
        definition.put(
                "args",
                words.stream()
                        .skip(settings.size())
                        .map(JobRunCommand::withAbsolutePath)
                        .toList());
        Map<String, String> properties = new LinkedHashMap<>(systemProperties);
        properties.replaceAll((_, value) -> withAbsolutePath(value));
        definition.put("system_properties", properties);
        Map<String, String> env = environment.read();
        if (!env.isEmpty()) {
            env.replaceAll((_, value) -> withAbsolutePath(value));
            definition.put("env", env);
        }
        definition.put("config", Definition.of(settings, Set.of()).settings());
        return definition;
    }

    /** The node has another working directory. A plain word may be a topic, even if a file has that name. */
    private static String withAbsolutePath(String argument) {
        int start = argument.indexOf('=') + 1;
        String text = argument.substring(start);
        try {
            Path path = Path.of(text);
            boolean isFile = text.contains("/") ? Files.exists(path) : text.contains(".") && Files.isRegularFile(path);
            if (isFile && !path.isAbsolute()) {
                System.err.println("passing " + text + " as " + path.toAbsolutePath());
                return argument.substring(0, start) + path.toAbsolutePath();
            }
            return argument;
        } catch (InvalidPathException e) {
            return argument;
        }
    }

    /** Installs or updates the plugin, creates the job unless it is already running, and returns its name. */
    private String deploy(Rest rest, Map<String, Object> definition, Path file, String signature) throws IOException {
        String byName = "/plugins?filename=" + Rest.encode(file.getFileName().toString());
        Optional<String> installed = objects(rest.get(byName)).findFirst().map(plugin -> (String) plugin.get("name"));
        List<Map<?, ?>> jobs = objects(rest.get("/jobs")).toList();
        Optional<Map<?, ?>> existing = jobs.stream()
                .filter(job -> job.get("name").equals(name != null ? name : installed.orElse(null)))
                .findFirst();
        boolean isKept = existing.isPresent() && isKept(rest, existing.get(), installed.orElse(null), definition);
        boolean isChanged =
                installed.isPresent() && ((List<?>) rest.get(byName + "&sha256=" + PluginFile.sha256(file))).isEmpty();
        if (isChanged) {
            requireNoOtherJob(jobs, installed.get(), file);
        }
        if (existing.isPresent() && !isKept) {
            rest.send("DELETE", "/jobs/" + Rest.encode((String) existing.get().get("name")), null);
        }
        String plugin = installed.isEmpty()
                ? upload(rest, "POST", "/plugins", file, signature)
                : isChanged
                        ? upload(rest, "PUT", "/plugins/" + Rest.encode(installed.get()), file, signature)
                        : installed.get();
        String job = Objects.requireNonNullElse(name, plugin);
        if (!isKept) {
            definition.put("name", job);
            definition.put("plugin", plugin);
            rest.sendJson("POST", "/jobs/" + Rest.encode(job) + "/run", definition);
        }
        return job;
    }

    private static Stream<Map<?, ?>> objects(Object list) {
        return ((List<?>) list).stream().map(element -> (Map<?, ?>) element);
    }

    /** A job of the same plugin that has failed or ended is replaced, so that a corrected command line just works. */
    private static boolean isKept(Rest rest, Map<?, ?> job, String plugin, Map<String, Object> definition)
            throws IOException {
        boolean isSameProgram = job.containsKey("args") && job.get("plugin").equals(plugin);
        if (isSameProgram && (FAILED_STATES.contains(job.get("state")) || "STOPPED".equals(job.get("state")))) {
            return false;
        }
        List<String> different = isSameProgram ? differences(rest, job, definition) : List.of();
        if (!isSameProgram || !different.isEmpty()) {
            throw new IOException("job " + job.get("name") + " already exists with "
                    + (isSameProgram ? "different " + String.join(" and ", different) : "another program")
                    + "; delete it first, or choose another name with --name");
        }
        return true;
    }

    /** The node hides secrets, so only it can compare a job that has some. */
    private static List<String> differences(Rest rest, Map<?, ?> job, Map<String, Object> definition)
            throws IOException {
        List<String> different = Stream.of("main", "args", "system_properties", "env", "config")
                .filter(field -> !Objects.equals(job.get(field), definition.get(field)))
                .toList();
        if (different.stream().noneMatch(field -> String.valueOf(job.get(field)).contains("[hidden]"))) {
            return different;
        }
        Map<String, Object> request = new LinkedHashMap<>(definition);
        request.put("name", job.get("name"));
        request.put("plugin", job.get("plugin"));
        Map<?, ?> response = (Map<?, ?>)
                rest.sendJson("POST", "/jobs/" + Rest.encode((String) job.get("name")) + "/run?compare=true", request);
        return ((List<?>) response.get("different"))
                .stream().map(String::valueOf).toList();
    }

    private void requireNoOtherJob(List<Map<?, ?>> jobs, String plugin, Path file) throws IOException {
        List<?> others = jobs.stream()
                .filter(job -> plugin.equals(job.get("plugin")))
                .map(job -> job.get("name"))
                .filter(job -> !job.equals(Objects.requireNonNullElse(name, plugin)))
                .toList();
        if (!others.isEmpty()) {
            throw new IOException("the jobs " + others + " run another version of the plugin " + plugin
                    + "; update them all with 'millrace plugin update " + plugin + " " + file.getFileName()
                    + "', or rename the jar");
        }
    }

    private static String upload(Rest rest, String method, String path, Path file, String signature)
            throws IOException {
        Map<?, ?> plugin = (Map<?, ?>) Plugins.upload(rest, method, path, "", file, signature);
        System.err.println(
                (method.equals("POST") ? "installed " : "updated ") + plugin.get("name") + " " + plugin.get("version"));
        if (plugin.get("detail") instanceof String detail && !detail.isEmpty()) {
            throw new IOException(detail);
        }
        return (String) plugin.get("name");
    }

    private static Map<?, ?> awaitStart(Rest rest, String job) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        while (true) {
            Map<?, ?> status = (Map<?, ?>) rest.get("/jobs/" + Rest.encode(job));
            boolean isStarting = Set.of("STARTING", "RESTORING", "ELSEWHERE").contains(status.get("state"));
            if (!isStarting || System.nanoTime() - deadline > 0) {
                return status;
            }
            Thread.sleep(POLL_INTERVAL_MS);
        }
    }
}
