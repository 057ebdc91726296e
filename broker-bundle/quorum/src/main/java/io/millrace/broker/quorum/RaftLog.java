package io.millrace.broker.quorum;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * A member's in-memory copy of the log: the latest snapshot, and the entries from shortly before it to the end. Tracks
 * which part is not on stable storage yet.
 */
final class RaftLog {

    private final Rules rules;
    private Snapshot snapshot;
    private long baseIndex;
    private long baseTerm;
    private final List<Entry> entries;
    private final TreeMap<Long, Members> members = new TreeMap<>();
    /** The bytes of the entries after the snapshot. */
    private long size;
    /** The log is unchanged up to this index since the last write. */
    private long writtenIndex;

    private boolean needsRewrite;

    /**
     * Loads the stored log. If the snapshot is newer than the entries, it came from a leader, and the process stopped
     * before it had rewritten the log file.
     */
    RaftLog(Snapshot snapshot, EntryBatch batch, Rules rules) {
        this.rules = rules;
        this.snapshot = snapshot;
        this.baseIndex = batch.prevLogIndex();
        this.baseTerm = batch.prevLogTerm();
        this.entries = new ArrayList<>(batch.entries());
        if (term(snapshot.index()) == snapshot.term()) {
            this.writtenIndex = lastIndex();
            rebuildCache();
        } else {
            install(snapshot);
        }
    }

    /** Rebuilds the cached values that derive from the entries. */
    private void rebuildCache() {
        members.clear();
        members.put(snapshot.index(), snapshot.members());
        size = 0;
        for (long index = Math.max(baseIndex, snapshot.index()) + 1; index <= lastIndex(); index++) {
            track(index, entry(index));
        }
    }

    private void track(long index, Entry entry) {
        size += entry.bytes().length;
        if (entry.kind() == Entry.Kind.MEMBERS) {
            members.put(index, Members.read(ByteBuffer.wrap(entry.bytes())));
        }
    }

    Snapshot snapshot() {
        return snapshot;
    }

    long lastIndex() {
        return baseIndex + entries.size();
    }

    long lastTerm() {
        return term(lastIndex());
    }

    Position end() {
        return new Position(lastTerm(), lastIndex());
    }

    boolean isWritten() {
        return !needsRewrite && writtenIndex == lastIndex();
    }

    /** Returns the term of that entry, or -1 if the entry does not exist or was compacted. */
    long term(long index) {
        if (index == baseIndex) {
            return baseTerm;
        }
        return index < baseIndex || index > lastIndex() ? -1 : entry(index).term();
    }

    Entry entry(long index) {
        return entries.get((int) (index - baseIndex - 1));
    }

    /** Returns the latest configuration. It takes effect as soon as it is appended, before it is committed. */
    Members members() {
        return members.lastEntry().getValue();
    }

    /** Returns the index of the latest configuration; 0 if there is none. */
    long membersIndex() {
        return members.lastKey();
    }

    Members membersAt(long index) {
        return members.floorEntry(index).getValue();
    }

    void append(Entry entry) {
        entries.add(entry);
        track(lastIndex(), entry);
    }

    /**
     * Appends a leader's entries and truncates conflicting ones. Matching entries are kept, with all that follow them,
     * because the request may have been overtaken by later ones.
     *
     * @return whether the previous entry matches, so that the log now contains the whole batch
     */
    boolean accept(EntryBatch fromLeader, long commitIndex) {
        if (fromLeader.prevLogIndex() >= baseIndex && term(fromLeader.prevLogIndex()) != fromLeader.prevLogTerm()) {
            return false;
        }
        long index = fromLeader.prevLogIndex();
        for (Entry entry : fromLeader.entries()) {
            index++;
            if (index <= baseIndex) {
                continue;
            }
            if (index <= lastIndex() && rules.conflicts(term(index), entry.term())) {
                if (index <= commitIndex) {
                    throw new IllegalStateException(
                            "the leader's metadata lacks a change that this node knows to be committed (entry " + index
                                    + " of term " + term(index)
                                    + "; the leader's is of term " + entry.term()
                                    + "), for example because a node was restored from a backup. To keep the change,"
                                    + " stop all nodes and run 'millrace cluster recover' on this one; to discard it,"
                                    + " run 'millrace cluster recover --rejoin' here");
                }
                truncateAfter(index - 1);
            }
            if (index > lastIndex()) {
                append(entry);
            }
        }
        return true;
    }

    private void truncateAfter(long end) {
        entries.subList((int) (end - baseIndex), entries.size()).clear();
        writtenIndex = Math.min(writtenIndex, end);
        rebuildCache();
    }

    /**
     * Finds where to retry after two logs differ at that entry. Terms never decrease within a log, so whole terms can
     * be skipped.
     *
     * @return the last index, up to the given one, whose term is not higher; a compacted index if that is unknown
     */
    long findPossibleMatch(long index, long term) {
        long candidate = Math.min(index, lastIndex());
        while (candidate >= baseIndex && term(candidate) > term) {
            candidate--;
        }
        return candidate;
    }

    /** Returns the entries after that index, up to about {@code maxBytes}, but at least one if there is any. */
    EntryBatch entriesAfter(long prevLogIndex, long end, int maxBytes) {
        List<Entry> batch = new ArrayList<>();
        long remaining = maxBytes;
        for (long index = prevLogIndex + 1;
                index <= end && (batch.isEmpty() || remaining >= entry(index).bytes().length);
                index++) {
            batch.add(entry(index));
            remaining -= entry(index).bytes().length;
        }
        return new EntryBatch(prevLogIndex, term(prevLogIndex), batch);
    }

    /** Returns whether the applied entries exceed both the snapshot threshold and the size of the last snapshot. */
    boolean shouldSnapshot(long applied, Settings settings) {
        long threshold = Math.max(settings.snapshotThreshold(), snapshot.bytes().length);
        long replaced = size;
        for (long index = lastIndex(); index > applied && replaced > threshold; index--) {
            replaced -= entry(index).bytes().length;
        }
        return replaced > threshold;
    }

    /**
     * Replaces the applied entries with a snapshot of this member's state machine. A short tail is retained, and a
     * longer one if followers still need it, so that they do not need InstallSnapshot.
     *
     * @param minMatchIndex the last index of the slowest follower
     */
    void compact(long index, byte[] state, long minMatchIndex, Settings settings) {
        snapshot = new Snapshot(index, term(index), membersAt(index), state);
        long newBase = index;
        long retained = 0;
        while (newBase > baseIndex
                && (retained += entry(newBase).bytes().length)
                        <= (newBase > minMatchIndex ? settings.snapshotThreshold() : settings.retainedBytes())) {
            newBase--;
        }
        baseTerm = term(newBase);
        entries.subList(0, (int) (newBase - baseIndex)).clear();
        baseIndex = newBase;
        needsRewrite = true;
        rebuildCache();
    }

    /** Installs a leader's snapshot. The entries after it are kept if the log matches its last index and term. */
    void install(Snapshot fromLeader) {
        if (term(fromLeader.index()) == fromLeader.term()) {
            entries.subList(0, (int) (fromLeader.index() - baseIndex)).clear();
        } else {
            entries.clear();
        }
        snapshot = fromLeader;
        baseIndex = fromLeader.index();
        baseTerm = fromLeader.term();
        needsRewrite = true;
        rebuildCache();
    }

    /** Returns whether the latest snapshot is not written yet, so that the whole log file must be rewritten. */
    boolean needsRewrite() {
        return needsRewrite;
    }

    /** Returns the entries to write, and marks them as written; null if there are none. */
    EntryBatch takeUnwritten() {
        EntryBatch batch = needsRewrite
                ? new EntryBatch(baseIndex, baseTerm, List.copyOf(entries))
                : writtenIndex < lastIndex() ? entriesAfter(writtenIndex, lastIndex(), Integer.MAX_VALUE) : null;
        writtenIndex = lastIndex();
        needsRewrite = false;
        return batch;
    }
}
