package io.millrace.broker.quorum;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;

/** A state machine that stores lines. It ignores duplicates, and rejects lines that start with {@code !}. */
final class Ledger implements StateMachine {

    private List<String> lines = new ArrayList<>();
    private long index;
    private int restoreCount;
    private boolean leading;

    @Override
    public synchronized boolean apply(long next, byte[] entry) {
        if (next <= index) {
            throw new IllegalArgumentException("entry " + next + " comes after " + index);
        }
        index = next;
        String line = new String(entry, StandardCharsets.UTF_8);
        if (!line.startsWith("!") && !lines.contains(line)) {
            lines.add(line);
        }
        return !line.startsWith("!");
    }

    @Override
    public synchronized byte[] snapshot() {
        return String.join("\n", lines).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public synchronized void restore(long upTo, byte[] snapshot) {
        index = upTo;
        restoreCount++;
        lines = new ArrayList<>(
                snapshot.length == 0
                        ? List.of()
                        : Arrays.asList(new String(snapshot, StandardCharsets.UTF_8).split("\n")));
    }

    @Override
    public synchronized void onLeaderChange(OptionalInt leaderNode, long term, boolean isLeading) {
        leading = isLeading;
    }

    synchronized List<String> lines() {
        return List.copyOf(lines);
    }

    synchronized int restoreCount() {
        return restoreCount;
    }

    synchronized boolean isLeader() {
        return leading;
    }
}
