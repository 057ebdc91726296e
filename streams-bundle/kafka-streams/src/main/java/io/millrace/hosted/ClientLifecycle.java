package io.millrace.hosted;

import io.millrace.api.plugin.PluginScope;
import io.millrace.hosted.process.ProgramExit;
import io.millrace.streams.flow.Application;
import io.millrace.streams.flow.Application.Recovery;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.streams.KafkaStreams.State;
import org.apache.kafka.streams.KafkaStreams.StateListener;
import org.apache.kafka.streams.errors.StreamsException;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of a program's {@code KafkaStreams} object. It follows the {@link Application}, makes only the transitions
 * that {@link State} allows, and calls the program's state listener and exception handler. Thread-safe.
 */
final class ClientLifecycle {

    private static final Logger LOG = LoggerFactory.getLogger(ClientLifecycle.class);
    private static final long POLL_INTERVAL_MS = 25;

    /** Set while a failure is handled. The shutdown waits for that thread, so it must not wait for the shutdown. */
    private static final ScopedValue<Boolean> IN_HANDLER = ScopedValue.newInstance();

    private final String id;
    private final Application application;
    private final MainProgram program;
    private final PeerInstances peers;
    private final AtomicReference<State> state = new AtomicReference<>(State.CREATED);
    private final CountDownLatch terminated = new CountDownLatch(1);
    private volatile StateListener listener = (_, _) -> {};
    private volatile StreamsUncaughtExceptionHandler handler = _ -> StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
    private volatile boolean hasFailed;

    /** Opens after {@link #terminated}, when the listener has seen the last state. */
    private final CountDownLatch notified = new CountDownLatch(1);

    ClientLifecycle(String id, Application application, MainProgram program) {
        this.id = id;
        this.application = application;
        this.program = program;
        this.peers = new PeerInstances(program.node().instances(), id);
    }

    Application application() {
        return application;
    }

    PeerInstances peers() {
        return peers;
    }

    State state() {
        return state.get();
    }

    void setListener(StateListener newListener) {
        listener = newListener == null ? (_, _) -> {} : newListener;
    }

    void setHandler(StreamsUncaughtExceptionHandler newHandler) {
        handler = newHandler;
    }

    /** @param endpoint the {@code application.server}, if the other nodes are to learn it from this class */
    void start(TopologyProgram topology, Optional<String> endpoint) {
        if (!state.compareAndSet(State.CREATED, State.REBALANCING)) {
            throw new IllegalStateException("The client is either already started or already stopped, cannot re-start");
        }
        program.started();
        notifyListener(State.REBALANCING, State.CREATED);
        boolean isMillrace = topology.flow().isPresent();
        peers.join();
        try {
            application.start(topology, program.process().loader(), failure -> recover(failure, isMillrace));
        } catch (RuntimeException e) {
            fail(e, true);
            throw new StreamsException(e.getMessage(), e);
        }
        startThread("state", () -> follow(endpoint));
        // Kafka Streams' own start() returns with the global stores restored.
        boolean mayWait = !isMillrace;
        while (mayWait && isStarting() && application.life().isEmpty()) {
            mayWait = pause();
        }
    }

    private boolean isStarting() {
        return state() == State.REBALANCING && !hasFailed && !application.isWaiting();
    }

    /** Returns false if the thread is interrupted or the client has terminated. */
    private boolean pause() {
        try {
            return !terminated.await(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Not with the program's class loader, which would make it one of the threads that end with the program. */
    private void startThread(String purpose, Runnable action) {
        PluginScope.threads(
                        ClientLifecycle.class.getClassLoader(),
                        Thread.ofVirtual().name(id + "-" + purpose).factory())
                .newThread(action)
                .start();
    }

    private void follow(Optional<String> endpoint) {
        while (state().isRunningOrRebalancing() && !program.process().isHalted()) {
            Optional<String> failure = application.failure();
            if (failure.isPresent()
                    && state().isRunningOrRebalancing()
                    && !program.process().isExiting()) {
                // The engine has given up, so the handler's response does not matter.
                StreamsException cause = new StreamsException(failure.get());
                callHandler(cause);
                fail(cause, true);
            }
            peers.shutdownRequest()
                    .ifPresent(node -> fail(
                            new StreamsException(
                                    "the exception handler on node " + node + " shut the application down"),
                            true));
            endpoint.ifPresent(address -> peers.announce(address, application.runningTasks()));
            transition(application.isRunning() ? State.RUNNING : State.REBALANCING);
            // A listener may have left the flag set.
            Thread.interrupted();
            pause();
        }
        endpoint.ifPresent(_ -> peers.leave());
    }

    private Recovery recover(Throwable failure, boolean isMillrace) {
        hasFailed = true;
        if (!state().isRunningOrRebalancing() || program.process().exitStatus().isPresent()) {
            return Recovery.STOP;
        }
        if (!EngineFailures.isUncaught(failure, isMillrace)) {
            return Recovery.BACK_OFF;
        }
        return ScopedValue.where(IN_HANDLER, true).call(() -> handle(EngineFailures.forHandler(failure)));
    }

    private Recovery handle(StreamsException failure) {
        StreamThreadExceptionResponse response = callHandler(failure);
        if (response == StreamThreadExceptionResponse.REPLACE_THREAD) {
            return Recovery.RETRY;
        }
        boolean isForAll = response == StreamThreadExceptionResponse.SHUTDOWN_APPLICATION;
        if (isForAll) {
            peers.requestShutdown();
        }
        fail(failure, isForAll);
        return Recovery.STOP;
    }

    private StreamThreadExceptionResponse callHandler(StreamsException failure) {
        AtomicReference<StreamThreadExceptionResponse> response = new AtomicReference<>();
        callProgram("uncaught exception handler", () -> response.set(handler.handle(failure)));
        return response.get();
    }

    private void notifyListener(State next, State previous) {
        callProgram("state listener", () -> listener.onChange(next, previous));
    }

    private void callProgram(String what, Runnable callback) {
        try (var _ = PluginScope.of(program.process().loader())) {
            callback.run();
        } catch (ProgramExit _) {
            // The supervisor stops the program.
        } catch (Throwable e) {
            LOG.error("the {} of application {} has failed", what, id, e);
        }
    }

    /** Returns the previous state, or empty if it does not allow the transition. */
    private Optional<State> advance(State next) {
        State previous = state.getAndUpdate(now -> now.isValidTransition(next) ? next : now);
        return previous != next && previous.isValidTransition(next) ? Optional.of(previous) : Optional.empty();
    }

    private void transition(State next) {
        advance(next).ifPresent(previous -> notifyListener(next, previous));
    }

    private void fail(Throwable cause, boolean isFinal) {
        advance(State.PENDING_ERROR).ifPresent(previous -> {
            program.failed(id, cause, isFinal);
            notifyListener(State.PENDING_ERROR, previous);
            startThread("close", () -> terminate(State.ERROR));
        });
    }

    /** Returns whether the client has terminated within the timeout. */
    boolean close(Duration timeout) {
        advance(State.PENDING_SHUTDOWN).ifPresent(previous -> {
            notifyListener(State.PENDING_SHUTDOWN, previous);
            startThread("close", () -> terminate(State.NOT_RUNNING));
        });
        boolean wouldDeadlock = IN_HANDLER.isBound() || application.isProcessingThread();
        return awaitShutdown(wouldDeadlock ? Duration.ZERO : timeout);
    }

    /** Closes a client that the program has left open at its end. Its listener no longer runs, as in a JVM. */
    void abort() {
        if (!state().hasStartedOrFinishedShuttingDown()) {
            setListener(null);
            close(Duration.ZERO);
        }
    }

    /** Returns whether the client has terminated and its listener has returned within the timeout. */
    boolean awaitListener(Duration timeout) throws InterruptedException {
        return notified.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void terminate(State last) {
        application.close();
        Optional<State> previous = advance(last);
        terminated.countDown();
        previous.ifPresent(pending -> notifyListener(last, pending));
        notified.countDown();
    }

    /** Like Kafka Streams, it keeps waiting when the thread is interrupted. */
    private boolean awaitShutdown(Duration timeout) {
        long start = System.nanoTime();
        long nanos = TimeUnit.NANOSECONDS.convert(timeout);
        boolean interrupted = Thread.interrupted();
        try {
            while (!program.process().isHalted()) {
                try {
                    return terminated.await(nanos - (System.nanoTime() - start), TimeUnit.NANOSECONDS);
                } catch (InterruptedException _) {
                    interrupted = true;
                }
            }
            return state().hasCompletedShutdown();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
