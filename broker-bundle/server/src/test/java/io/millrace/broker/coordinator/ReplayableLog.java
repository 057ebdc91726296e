package io.millrace.broker.coordinator;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The log of a coordinator that writes no transactional records. */
public final class ReplayableLog {

    private final List<Journal.Entry> entries = new ArrayList<>();

    public void append(Journal journal) {
        entries.addAll(journal.entries());
    }

    public int size() {
        return entries.size();
    }

    /** Returns two state machines: one has replayed the whole log, the other one with that many records compacted. */
    public <S extends StateMachine> List<S> replays(Supplier<S> empty, int compacted) {
        Map<ByteBuffer, Journal.Entry> latest = new LinkedHashMap<>();
        for (Journal.Entry entry : entries.subList(0, compacted)) {
            latest.remove(ByteBuffer.wrap(entry.key()));
            if (entry.value() != null) {
                latest.put(ByteBuffer.wrap(entry.key()), entry);
            }
        }
        return List.of(
                replay(empty.get(), entries.stream()),
                replay(
                        empty.get(),
                        Stream.concat(latest.values().stream(), entries.stream().skip(compacted))));
    }

    private static <S extends StateMachine> S replay(S state, Stream<Journal.Entry> log) {
        log.forEach(entry -> state.replay(
                entry.producerId(),
                entry.producerEpoch(),
                ByteBuffer.wrap(entry.key()),
                entry.value() == null ? null : ByteBuffer.wrap(entry.value())));
        return state;
    }
}
