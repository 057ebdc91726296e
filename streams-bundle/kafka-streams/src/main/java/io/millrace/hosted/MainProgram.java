package io.millrace.hosted;

import io.millrace.api.plugin.PluginException;
import io.millrace.hosted.ProgramStatus.ClientFailure;
import io.millrace.hosted.process.ProgramProcess;
import io.millrace.hosted.store.HeapBudget;
import io.millrace.streams.flow.Application;
import io.millrace.streams.flow.MainProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One execution of a main method, with the {@code KafkaStreams} objects that it creates. Thread-safe. */
final class MainProgram implements MainProcess {

    private static final Logger LOG = LoggerFactory.getLogger(MainProgram.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(70);

    /** What the node provides to all programs. */
    record Node(Path stateDirectory, ClusterInstances instances, HeapBudget heap) {}

    private final ProgramProcess.Setup setup;
    private final Node node;
    private final Function<String, Application> applications;
    private final ProgramProcess process;
    private final List<ClientLifecycle> clients = new CopyOnWriteArrayList<>();

    /** By application id. An entry stays until the program creates another object with that id. */
    private final Map<String, ClientFailure> failures = new ConcurrentHashMap<>();

    private volatile boolean hasStarted;

    private MainProgram(ProgramProcess.Setup setup, Node node, Function<String, Application> applications)
            throws PluginException {
        this.setup = setup;
        this.node = node;
        this.applications = applications;
        this.process = new ProgramProcess(setup, arguments -> new StreamsClient(this, arguments));
    }

    static MainProgram launch(ProgramProcess.Setup setup, Node node, Function<String, Application> applications)
            throws PluginException {
        MainProgram program = new MainProgram(setup, node, applications);
        program.process.start();
        return program;
    }

    ProgramProcess.Setup setup() {
        return setup;
    }

    Node node() {
        return node;
    }

    ProgramProcess process() {
        return process;
    }

    /** Reserves an application id for a new {@code KafkaStreams} object. */
    synchronized ClientLifecycle open(String applicationId) {
        if (process.isExiting()) {
            throw new IllegalStateException("Shutdown in progress");
        }
        clients.removeIf(client -> client.state().hasCompletedShutdown());
        Application application;
        try {
            application = applications.apply(applicationId);
        } catch (IllegalStateException e) {
            throw process.reject(e.getMessage());
        }
        failures.remove(applicationId);
        ClientLifecycle client = new ClientLifecycle(applicationId, application, this);
        clients.add(client);
        return client;
    }

    /** Runs an action on an application's local state, unless something else uses the id. */
    void whileReserved(String applicationId, Runnable action) {
        try (var _ = applications.apply(applicationId)) {
            action.run();
        }
    }

    void started() {
        hasStarted = true;
    }

    void failed(String applicationId, Throwable cause, boolean isFinal) {
        failures.put(applicationId, new ClientFailure(cause, isFinal, System.nanoTime()));
    }

    @Override
    public Status status() {
        // In this order, so that a client that main starts or fails just before it ends is seen.
        boolean hasEnded = !process.isMainAlive() && !isProcessing() && !process.hasUserThreads() && !isProcessing();
        OptionalInt exitStatus = process.exitStatus();
        Optional<ClientFailure> failure = failures.values().stream().findFirst();
        return new ProgramStatus(
                        exitStatus.isEmpty() && hasEnded ? OptionalInt.of(0) : exitStatus,
                        process.mainFailure(),
                        process.rejection(),
                        failure,
                        hasStarted,
                        isProcessing())
                .at(System.nanoTime());
    }

    private boolean isProcessing() {
        return clients.stream()
                .map(ClientLifecycle::state)
                .anyMatch(state -> !state.hasNotStarted() && !state.hasCompletedShutdown());
    }

    @Override
    public void close() {
        process.stop(this::closeClients);
    }

    private void closeClients() {
        List<ClientLifecycle> open;
        synchronized (this) {
            open = List.copyOf(clients);
        }
        open.forEach(ClientLifecycle::abort);
        try {
            for (ClientLifecycle client : open) {
                if (!client.awaitListener(CLOSE_TIMEOUT)) {
                    LOG.error(
                            "job {} did not stop: its code is still running after {} s",
                            setup.job(),
                            CLOSE_TIMEOUT.toSeconds());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
