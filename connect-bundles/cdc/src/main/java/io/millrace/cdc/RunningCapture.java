package io.millrace.cdc;

import io.debezium.connector.common.BaseSourceTask;
import io.debezium.pipeline.signal.SignalRecord;
import io.millrace.cdc.stream.StreamSignals;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.connect.errors.ConnectException;

/** A task of this process as others see it: those who ask what it does, and those who want something of it. Thread-safe. */
final class RunningCapture {

    /** By the connectors' names. */
    private static final Map<String, RunningCapture> ALL = new ConcurrentHashMap<>();

    private final String connector;
    private final Warnings warnings = new Warnings();
    private volatile BaseSourceTask<?, ?> debezium;
    private volatile String phase = "waits for the server";
    private volatile String failure;
    private volatile boolean outdated;

    private RunningCapture(String connector) {
        this.connector = connector;
    }

    static RunningCapture begin(String connector) {
        RunningCapture capture = new RunningCapture(connector);
        ALL.put(connector, capture);
        return capture;
    }

    static Optional<RunningCapture> find(String connector) {
        return Optional.ofNullable(ALL.get(connector));
    }

    Warnings warnings() {
        return warnings;
    }

    void end() {
        ALL.remove(connector, this);
        debezium = null;
    }

    // --- of the task

    /** @param what of a task that does not read with Debezium's yet */
    void prepares(String what) {
        phase = what;
        debezium = null;
        outdated = false;
    }

    void reads(BaseSourceTask<?, ?> reader) {
        debezium = reader;
        outdated = false;
    }

    /** @throws ConnectException if somebody has decided that it must not go on */
    void requireWanted() {
        if (failure != null) {
            throw new ConnectException(failure);
        }
    }

    boolean isOutdated() {
        return outdated;
    }

    // --- of others

    String phase() {
        BaseSourceTask<?, ?> reader = debezium;
        if (reader == null) {
            return phase;
        }
        Notices notices = Notices.of(reader);
        return notices.readsRows() ? "reads the rows that are there" : notices.incremental() ? "reads changes, and rows that were asked for" : "reads changes";
    }

    List<Map<String, Object>> notices() {
        BaseSourceTask<?, ?> reader = debezium;
        return reader == null ? List.of() : Notices.of(reader).latest();
    }

    /** Or is still to. */
    boolean readsAskedRows() {
        BaseSourceTask<?, ?> reader = debezium;
        return reader != null && (StreamSignals.of(reader).isWaiting() || Notices.of(reader).incremental());
    }

    /** Whether it does so now, and not with the tables of before. */
    boolean readsChanges() {
        BaseSourceTask<?, ?> reader = debezium;
        return reader != null && !outdated && !Notices.of(reader).readsRows();
    }

    int fulfilledWishes() {
        BaseSourceTask<?, ?> reader = debezium;
        return reader == null ? 0 : Notices.of(reader).completed();
    }

    /** The task fails before it reads anything more. */
    void fail(String why) {
        failure = why;
    }

    /** Lets the slot go of a task that is paused, and so does not notice by itself that it has failed. */
    void stopReading() {
        BaseSourceTask<?, ?> reader = debezium;
        if (failure != null && reader != null) {
            prepares("has lost its replication slot");
            reader.stop();
        }
    }

    /** There is more to capture than when it began: it begins again from where it is. */
    void outdate() {
        outdated = true;
    }

    /**
     * @param data  JSON, as Debezium documents it for the type
     * @param place in the server's log, up to which changes are read first
     * @return the signal's id
     * @throws ConnectException if it cannot be asked for anything now
     */
    String signal(String type, String data, long place) {
        BaseSourceTask<?, ?> reader = debezium;
        if (reader == null) {
            throw new ConnectException("connector " + connector + " does not read changes yet: it " + phase() + "; try again later");
        }
        String id = UUID.randomUUID().toString();
        StreamSignals.of(reader).send(new SignalRecord(id, type, data, Map.of()), place);
        return id;
    }
}
