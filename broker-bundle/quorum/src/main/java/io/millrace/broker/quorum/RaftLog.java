package io.millrace.broker.quorum;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * A member's copy of the log, in memory: its newest snapshot, and the entries from a little before it to the end. Remembers what of that is not on stable
 * storage yet.
 */
final class RaftLog {

    private final Rules rules;
    private Snapshot snapshot;
    private long base;
    private long baseTerm;
    private final List<Entry> entries;
    private final TreeMap<Long, Members> members = new TreeMap<>();
    /** Of the entries that are not in the snapshot. */
    private long size;
    /** Up to here nothing has changed since it was last written. */
    private long written;
    private boolean isBegunAnew;

    /** As it was written. A snapshot that is newer than its log came from a leader, and the process ended before the log was begun anew with it. */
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

    /** What follows from the entries and is kept for speed. */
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

    /** @return -1 if the entry is not there, or not any more */
    long term(long index) {
        if (index == base) {
            return baseTerm;
        }
        return index < base || index > last() ? -1 : entry(index).term();
    }

    Entry entry(long index) {
        return entries.get((int) (index - base - 1));
    }

    /** By the newest entry about them, which counts as soon as it is there. */
    Members members() {
        return members.lastEntry().getValue();
    }

    /** Index of the entry that made them members; 0 if there is none. */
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
     * Takes a leader's entries. What is there and equal stays, with all that follows it: the message may be older than others that came before.
     *
     * @return whether it has the entry before them, so that it has all of them now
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
                            + "; the leader's is of term " + entry.term() + "), as when a node was restored from a backup. To keep it, stop all nodes and run"
                            + " 'millrace cluster recover' on this one; to give it up, run 'millrace cluster recover --rejoin' here");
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
     * Where to look next for what two logs have in common, if they differ at that entry: terms only rise in a log, so that whole terms can be passed over.
     *
     * @return the last entry here, up to that one, whose term is not higher; one that is not there any more if that is not known
     */
    long agreement(long index, long term) {
        long at = Math.min(index, last());
        while (at >= base && term(at) > term) {
            at--;
        }
        return at;
    }

    /** The entries behind that one, at least one if there is any, and not many more bytes than that. */
    Stretch after(long previous, long end, int bytes) {
        List<Entry> some = new ArrayList<>();
        long left = bytes;
        for (long index = previous + 1; index <= end && (some.isEmpty() || left >= entry(index).bytes().length); index++) {
            some.add(entry(index));
            left -= entry(index).bytes().length;
        }
        return new Stretch(previous, term(previous), some);
    }

    /** Whether a snapshot would be smaller than what it replaces, which is what was applied. */
    boolean isLong(long applied, Settings settings) {
        long worthIt = Math.max(settings.snapshotAfter(), snapshot.bytes().length);
        long replaced = size;
        for (long index = last(); index > applied && replaced > worthIt; index--) {
            replaced -= entry(index).bytes().length;
        }
        return replaced > worthIt;
    }

    /**
     * This member's machine has made a snapshot of what it applied. A little of what is in it stays, and more for others that are about to need it: they
     * would be given the whole snapshot otherwise.
     *
     * @param needed where the log of the last of them ends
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

    /** A leader's snapshot takes the place of the entries. What follows it stays if it belongs to it. */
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

    /** Whether the newest snapshot is not written, and with it the log is to be written as a whole. */
    boolean isBegunAnew() {
        return isBegunAnew;
    }

    /** What is to be written, behind the entry before it; null if there is nothing. From then on it counts as written. */
    Stretch unwritten() {
        Stretch stretch = isBegunAnew ? new Stretch(base, baseTerm, List.copyOf(entries))
                : written < last() ? after(written, last(), Integer.MAX_VALUE) : null;
        written = last();
        isBegunAnew = false;
        return stretch;
    }
}
