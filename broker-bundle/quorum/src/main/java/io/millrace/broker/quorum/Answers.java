package io.millrace.broker.quorum;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The results of the most recently applied proposals. They are derived from the log, so they are the same on every
 * member, and snapshots include them. A proposal that was sent twice is therefore applied once, and a member that
 * installs a snapshot still learns the results of its own proposals.
 */
final class Answers {

    /** Covers a few seconds on a busy cluster. */
    static final int MOST = 4_096;

    private final int most;
    private final Map<Tag, Boolean> results = new LinkedHashMap<>();

    Answers(int most) {
        this.most = most;
    }

    /** Returns null if the proposal has not been applied, or its result has been evicted. */
    Boolean find(Tag tag) {
        return results.get(tag);
    }

    void add(Tag tag, boolean result) {
        results.put(tag, result);
        if (results.size() > most) {
            results.remove(results.keySet().iterator().next());
        }
    }

    /** Returns the content of a snapshot: these results, followed by the state machine's state. */
    byte[] before(byte[] state) {
        return Encoding.bytes(to -> {
            to.writeInt(results.size());
            for (Map.Entry<Tag, Boolean> result : results.entrySet()) {
                to.writeLong(result.getKey().process());
                to.writeLong(result.getKey().number());
                to.writeBoolean(result.getValue());
            }
            to.write(state);
        });
    }

    /** Loads the results from a snapshot, and returns the state machine's state. */
    byte[] restore(byte[] snapshot) {
        ByteBuffer from = ByteBuffer.wrap(snapshot);
        results.clear();
        for (int left = from.getInt(); left > 0; left--) {
            results.put(new Tag(from.getLong(), from.getLong()), from.get() != 0);
        }
        byte[] state = new byte[from.remaining()];
        from.get(state);
        return state;
    }
}
