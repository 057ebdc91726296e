package io.millrace.broker.share;

import io.millrace.broker.coordinator.Journal;
import io.millrace.broker.share.state.ShareStateShard;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** The real share state machine on a log that loses its unsynced tail in a crash, and is compacted. */
final class SimulatedCoordinator {

    private final List<Journal.Entry> log = new ArrayList<>();
    private final List<Runnable> awaitingSync = new ArrayList<>();
    private ShareStateShard shard = new ShareStateShard();
    private int synced;

    <T> T run(BiFunction<ShareStateShard, Journal, T> command) {
        Journal journal = new Journal(1, 1);
        T result = command.apply(shard, journal);
        log.addAll(journal.entries());
        return result;
    }

    void whenSynced(Runnable response) {
        awaitingSync.add(response);
    }

    void sync() {
        synced = log.size();
        awaitingSync.forEach(Runnable::run);
        awaitingSync.clear();
    }

    void crash(boolean compacts) {
        log.subList(synced, log.size()).clear();
        awaitingSync.clear();
        if (compacts) {
            Map<ByteBuffer, Journal.Entry> latest = new LinkedHashMap<>();
            for (Journal.Entry entry : log) {
                latest.remove(ByteBuffer.wrap(entry.key()));
                if (entry.value() != null) {
                    latest.put(ByteBuffer.wrap(entry.key()), entry);
                }
            }
            log.clear();
            log.addAll(latest.values());
            synced = log.size();
        }
        shard = new ShareStateShard();
        for (Journal.Entry entry : log) {
            shard.replay(
                    Journal.NO_PRODUCER,
                    (short) -1,
                    ByteBuffer.wrap(entry.key()),
                    entry.value() == null ? null : ByteBuffer.wrap(entry.value()));
        }
    }

    int records() {
        return log.size();
    }
}
