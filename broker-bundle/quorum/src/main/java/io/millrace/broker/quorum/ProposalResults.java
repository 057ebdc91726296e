package io.millrace.broker.quorum;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The results of the most recently applied proposals. They are derived from the log, so they are the same on every
 * member, and snapshots include them. A proposal that was sent twice is therefore applied once, and a member that
 * installs a snapshot still learns the results of its own proposals.
 */
final class ProposalResults {

    /** Covers a few seconds on a busy cluster. */
    static final int MAX_RESULTS = 4_096;

    private final int capacity;
    private final Map<ProposalId, Boolean> results = new LinkedHashMap<>();

    ProposalResults(int capacity) {
        this.capacity = capacity;
    }

    /** Returns null if the proposal has not been applied, or its result has been evicted. */
    Boolean find(ProposalId id) {
        return results.get(id);
    }

    void add(ProposalId id, boolean result) {
        results.put(id, result);
        if (results.size() > capacity) {
            results.remove(results.keySet().iterator().next());
        }
    }

    /** Returns the content of a snapshot: these results, followed by the state machine's state. */
    byte[] prependTo(byte[] state) {
        return Encoding.bytes(out -> {
            out.writeInt(results.size());
            for (Map.Entry<ProposalId, Boolean> result : results.entrySet()) {
                out.writeLong(result.getKey().processId());
                out.writeLong(result.getKey().sequence());
                out.writeBoolean(result.getValue());
            }
            out.write(state);
        });
    }

    /** Loads the results from a snapshot, and returns the state machine's state. */
    byte[] restore(byte[] snapshot) {
        ByteBuffer in = ByteBuffer.wrap(snapshot);
        results.clear();
        for (int remaining = in.getInt(); remaining > 0; remaining--) {
            results.put(new ProposalId(in.getLong(), in.getLong()), in.get() != 0);
        }
        byte[] state = new byte[in.remaining()];
        in.get(state);
        return state;
    }
}
