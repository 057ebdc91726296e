package io.millrace.broker.quorum;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What became of the last entries. It follows from the log, so it is the same on every member, and it is in the snapshots: so an entry that was sent twice is
 * applied once, and who is given a snapshot instead of the entries still learns what became of its own.
 */
final class Answers {

    /** Some seconds of a busy cluster. */
    static final int MOST = 4_096;

    private final int most;
    private final Map<Tag, Boolean> results = new LinkedHashMap<>();

    Answers(int most) {
        this.most = most;
    }

    /** @return null if it was not applied, or long ago */
    Boolean find(Tag tag) {
        return results.get(tag);
    }

    void add(Tag tag, boolean result) {
        results.put(tag, result);
        if (results.size() > most) {
            results.remove(results.keySet().iterator().next());
        }
    }

    /** @return what a snapshot has, with the machine's state */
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

    /** Takes those of a snapshot. @return the machine's state */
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
