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
    private long base;
    private long baseTerm;
    private final List<Entry> entries;
    private final TreeMap<Long, Members> members = new TreeMap<>();
    /** The bytes of the entries after the snapshot. */
    private long size;
    /** The log is unchanged up to this index since the last write. */
    private long written;
    private boolean isBegunAnew;

    /**
     * Loads the stored log. If the snapshot is newer than the entries, it came from a leader, and the process stopped
     * before it had rewritten the log file.
     */
    RaftLog(Snapshot snapshot, Stretch stretch, Rules rules) {
        this.rules = rules;
        this.snapshot = snapshot;
        this.base = stretch.previous();
        this.baseTerm = stretch.previousTerm();
        this.entries = new ArrayList<>(stretch.entries());
        if (term(snapshot.index()) == snapshot.term()) {
            this.written = last();
            index();
        } else {
            install(snapshot);
        }
    }

    /** Rebuilds the cached values that derive from the entries. */
    private void index() {
        members.clear();
        members.put(snapshot.index(), snapshot.members());
        size = 0;
        for (long index = Math.max(base, snapshot.index()) + 1; index <= last(); index++) {
            note(index, entry(index));
        }
    }

    private void note(long index, Entry entry) {
        size += entry.bytes().length;
        if (entry.kind() == Entry.Kind.MEMBERS) {
            members.put(index, Members.read(ByteBuffer.wrap(entry.bytes())));
        }
    }

    Snapshot snapshot() {
        return snapshot;
    }

    long last() {
        return base + entries.size();
    }

    long lastTerm() {
        return term(last());
    }

    Position end() {
        return new Position(lastTerm(), last());
    }

    boolean isWritten() {
        return !isBegunAnew && written == last();
    }

    /** Returns the term of that entry, or -1 if the entry does not exist or was compacted. */
    long term(long index) {
        if (index == base) {
            return baseTerm;
        }
        return index < base || index > last() ? -1 : entry(index).term();
    }

    Entry entry(long index) {
        return entries.get((int) (index - base - 1));
    }

    /** Returns the latest configuration. It takes effect as soon as it is appended, before it is committed. */
    Members members() {
        return members.lastEntry().getValue();
    }

    /** Returns the index of the latest configuration; 0 if there is none. */
    long membersSince() {
        return members.lastKey();
    }

    Members membersAt(long index) {
        return members.floorEntry(index).getValue();
    }

    void append(Entry entry) {
        entries.add(entry);
        note(last(), entry);
    }

    /**
     * Appends a leader's entries and truncates conflicting ones. Matching entries are kept, with all that follow them,
     * because the request may have been overtaken by later ones.
     *
     * @return whether the previous entry matches, so that the log now contains the whole batch
     */
    boolean accept(Stretch leaders, long committed) {
        if (leaders.previous() >= base && term(leaders.previous()) != leaders.previousTerm()) {
            return false;
        }
        long index = leaders.previous();
        for (Entry entry : leaders.entries()) {
            index++;
            if (index <= base) {
                continue;
            }
            if (index <= last() && rules.conflict(term(index), entry.term())) {
                if (index <= committed) {
                    throw new IllegalStateException("the leader's metadata lacks a change that this node knows to be committed (entry " + index + " of term " + term(index)
                            + "; the leader's is of term " + entry.term() + "), for example because a node was restored from a backup. To keep the change, stop all nodes and run"
                            + " 'millrace cluster recover' on this one; to discard it, run 'millrace cluster recover --rejoin' here");
                }
                cut(index - 1);
            }
            if (index > last()) {
                append(entry);
            }
        }
        return true;
    }

    private void cut(long end) {
        entries.subList((int) (end - base), entries.size()).clear();
        written = Math.min(written, end);
        index();
    }

    /**
     * Finds where to retry after two logs differ at that entry. Terms never decrease within a log, so whole terms can
     * be skipped.
     *
     * @return the last index, up to the given one, whose term is not higher; a compacted index if that is unknown
     */
    long agreement(long index, long term) {
        long at = Math.min(index, last());
        while (at >= base && term(at) > term) {
            at--;
        }
        return at;
    }

    /** Returns the entries after that index, up to about {@code maxBytes}, but at least one if there is any. */
    Stretch after(long previous, long end, int bytes) {
        List<Entry> some = new ArrayList<>();
        long left = bytes;
        for (long index = previous + 1; index <= end && (some.isEmpty() || left >= entry(index).bytes().length); index++) {
            some.add(entry(index));
            left -= entry(index).bytes().length;
        }
        return new Stretch(previous, term(previous), some);
    }

    /** Returns whether the applied entries exceed both the snapshot threshold and the size of the last snapshot. */
    boolean isLong(long applied, Settings settings) {
        long worthIt = Math.max(settings.snapshotAfter(), snapshot.bytes().length);
        long replaced = size;
        for (long index = last(); index > applied && replaced > worthIt; index--) {
            replaced -= entry(index).bytes().length;
        }
        return replaced > worthIt;
    }

    /**
     * Replaces the applied entries with a snapshot of this member's state machine. A short tail is retained, and a
     * longer one if followers still need it, so that they do not need InstallSnapshot.
     *
     * @param minMatchIndex the last index of the slowest follower
     */
    void compact(long index, byte[] state, long needed, Settings settings) {
        snapshot = new Snapshot(index, term(index), membersAt(index), state);
        long begin = index;
        long kept = 0;
        while (begin > base && (kept += entry(begin).bytes().length) <= (begin > needed ? settings.snapshotAfter() : settings.keptSize())) {
            begin--;
        }
        baseTerm = term(begin);
        entries.subList(0, (int) (begin - base)).clear();
        base = begin;
        isBegunAnew = true;
        index();
    }

    /** Installs a leader's snapshot. The entries after it are kept if the log matches its last index and term. */
    void install(Snapshot leaders) {
        if (term(leaders.index()) == leaders.term()) {
            entries.subList(0, (int) (leaders.index() - base)).clear();
        } else {
            entries.clear();
        }
        snapshot = leaders;
        base = leaders.index();
        baseTerm = leaders.term();
        isBegunAnew = true;
        index();
    }

    /** Returns whether the latest snapshot is not written yet, so that the whole log file must be rewritten. */
    boolean isBegunAnew() {
        return isBegunAnew;
    }

    /** Returns the entries to write, and marks them as written; null if there are none. */
    Stretch unwritten() {
        Stretch stretch = isBegunAnew ? new Stretch(base, baseTerm, List.copyOf(entries))
                : written < last() ? after(written, last(), Integer.MAX_VALUE) : null;
        written = last();
        isBegunAnew = false;
        return stretch;
    }
}
