package io.millrace.broker.share.queue;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * The delivery state of one partition for one share group, on the partition's leader. It tracks only unfinished
 * records, so a record that waits or is held for long does not hold up those behind it. Not thread-safe.
 *
 * <p>Changes apply at once and are collected for {@link #takeUpdate}. An acknowledgement may be confirmed once the
 * update of the current {@link #version} is durable.
 */
public final class SharePartition {

    /** Records on their way to the dead-letter topic. */
    public record DeadLetters(long first, long last, int deliveryCount, boolean rejected) {}

    private final Spans spans = new Spans();
    private List<StateRange> changes = new ArrayList<>();
    /** The first offset that was never read. */
    private long end;

    private long logStart;
    private long version = 1;
    private long refusals;

    /** @param stored the whole durable state, with ranges in ascending order and a start offset */
    public SharePartition(StateUpdate stored, QueueSettings settings) {
        end = stored.start();
        for (StateRange range : stored.ranges()) {
            end = range.last() + 1;
            if (range.state() != StateRange.State.COMPLETE) {
                spans.add(restored(range, settings));
            }
        }
    }

    private static Span restored(StateRange range, QueueSettings settings) {
        Span span = new Span(range.first(), range.last());
        span.count = range.count();
        if (range.count() > 0) {
            span.origin = new Span.Origin();
            span.origin.size = range.size();
        }
        if (range.state() == StateRange.State.ARCHIVING) {
            span.state = range.count() >= settings.deliveryLimit() ? Span.State.EXHAUSTED : Span.State.REJECTED;
        } else if (range.notBefore() > 0) {
            span.state = Span.State.WAITING;
            span.time = range.notBefore();
        }
        return span;
    }

    /** Locks records for a member. */
    public Acquisition acquire(Demand demand, Batches batches, QueueSettings settings, Now now) {
        return new Acquisition(this, spans, demand, batches, settings, now).run();
    }

    /**
     * Applies all acknowledgements or none. Offsets that retention has deleted are ignored.
     *
     * @param acknowledgements in ascending order, without overlaps
     * @throws InvalidRecordStateException if the member does not hold one of the records
     * @throws InvalidRequestException if one of them was never delivered
     */
    public void acknowledge(String member, List<Acknowledgement> acknowledgements, QueueSettings settings, Now now) {
        acknowledgements.forEach(acknowledgement -> check(member, acknowledgement, settings));
        for (Acknowledgement acknowledgement : acknowledgements) {
            long offset = Math.max(acknowledgement.first(), logStart);
            while (offset <= acknowledgement.last()) {
                Span span = spans.cut(spans.at(offset), offset, acknowledgement.last());
                offset = span.last + 1;
                switch (acknowledgement.type()) {
                    case GAP, ACCEPT -> complete(span);
                    case RELEASE -> release(span, true, settings, now);
                    case REJECT -> giveUp(span, Span.State.REJECTED, settings);
                    case RENEW -> spans.set(span, Span.State.ACQUIRED, now.ticks() + settings.lockMs(), member);
                }
            }
        }
    }

    private void check(String member, Acknowledgement acknowledgement, QueueSettings settings) {
        if (acknowledgement.type() == Acknowledgement.Type.RENEW && !settings.renewable()) {
            throw new InvalidRecordStateException(
                    "the group does not allow renewing acquisition locks (share.renew.acknowledge.enable)");
        }
        long offset = Math.max(acknowledgement.first(), logStart);
        while (offset <= acknowledgement.last()) {
            Span span = spans.at(offset);
            if (span == null && offset >= end && offset > acknowledgement.first()) {
                throw new InvalidRequestException("offset " + offset + " has not been delivered");
            }
            if (span == null || span.state != Span.State.ACQUIRED || !span.member.equals(member)) {
                throw new InvalidRecordStateException(
                        "offset " + offset + " is not acquired by this member; its acquisition lock may have expired");
            }
            offset = span.last + 1;
        }
    }

    /** Releases all records of a member that has left, without a back-off. */
    public void releaseAll(String member, QueueSettings settings, Now now) {
        for (Span span : List.copyOf(spans.acquired)) {
            if (span.member.equals(member)) {
                release(span, false, settings, now);
            }
        }
    }

    /**
     * Ends the locks and the waits whose time has come.
     *
     * @return the number of records whose lock has expired
     */
    public long advance(QueueSettings settings, Now now) {
        long expired = 0;
        while (!spans.acquired.isEmpty() && spans.acquired.first().time <= now.ticks()) {
            expired += spans.acquired.first().size();
            release(spans.acquired.first(), true, settings, now);
        }
        while (!spans.waiting.isEmpty() && spans.waiting.first().time <= now.millis()) {
            spans.set(spans.waiting.first(), Span.State.AVAILABLE, 0, null);
        }
        return expired;
    }

    /** Returns the milliseconds until {@link #advance} has something to do; {@link Long#MAX_VALUE} for never. */
    public long millisUntilDue(Now now) {
        return Math.min(
                spans.acquired.isEmpty() ? Long.MAX_VALUE : spans.acquired.first().time - now.ticks(),
                spans.waiting.isEmpty() ? Long.MAX_VALUE : spans.waiting.first().time - now.millis());
    }

    /**
     * Forgets the offsets that were deleted from the log.
     *
     * @return how many of them were still waiting for a delivery time, a back-off or the dead-letter topic
     */
    public long onLogStart(long offset) {
        if (offset <= logStart) {
            return 0;
        }
        logStart = offset;
        if (start() < offset) {
            version++;
        }
        long dropped = 0;
        for (Span span = spans.first(); span != null && span.first < offset; span = spans.first()) {
            Span deleted = spans.cut(span, span.first, offset - 1);
            dropped +=
                    deleted.state == Span.State.AVAILABLE || deleted.state == Span.State.ACQUIRED ? 0 : deleted.size();
            spans.remove(deleted);
        }
        end = Math.max(end, offset);
        return dropped;
    }

    /**
     * Returns up to {@code max} records that have to be written to the dead-letter topic. Those that it has refused
     * come last, one at a time and in turn.
     */
    public List<DeadLetters> deadLetters(int max) {
        List<DeadLetters> letters = new ArrayList<>();
        long left = max;
        for (Span span : spans.archiving) {
            if (left <= 0 || (span.time > 0 && !letters.isEmpty())) {
                break;
            }
            long last = Math.min(span.last, span.first + left - 1);
            letters.add(new DeadLetters(span.first, last, span.count, span.state == Span.State.REJECTED));
            left -= span.size();
        }
        return letters;
    }

    /** Completes the dead letters up to the offset, which are durable in the dead-letter topic. */
    public void onDeadLettersWritten(DeadLetters letters) {
        long offset = Math.max(letters.first(), logStart);
        if (offset <= letters.last()) {
            complete(spans.cut(spans.at(offset), offset, letters.last()));
        }
    }

    /**
     * Puts a letter that the dead-letter topic does not take behind all others.
     *
     * @return whether this is its first refusal
     */
    public boolean onDeadLetterRefused(long offset) {
        if (offset < logStart) {
            return true;
        }
        Span span = spans.cut(spans.at(offset), offset, offset);
        boolean first = span.time == 0;
        spans.set(span, span.state, ++refusals, null);
        return first;
    }

    public boolean hasRefusedDeadLetters() {
        return !spans.archiving.isEmpty() && spans.archiving.last().time > 0;
    }

    private void release(Span span, boolean backsOff, QueueSettings settings, Now now) {
        if (span.lastAttempt && span.count >= settings.deliveryLimit()) {
            giveUp(span, Span.State.EXHAUSTED, settings);
            return;
        }
        long backoff = backsOff ? settings.backoffAfter(span.count) : 0;
        long notBefore = backoff == 0 ? 0 : now.millis() + backoff;
        spans.set(span, backoff == 0 ? Span.State.AVAILABLE : Span.State.WAITING, notBefore, null);
        changed(new StateRange(span.first, span.last, StateRange.State.AVAILABLE, span.count, notBefore));
    }

    private void giveUp(Span span, Span.State reason, QueueSettings settings) {
        if (settings.deadLetters()) {
            spans.set(span, reason, 0, null);
            changed(new StateRange(span.first, span.last, StateRange.State.ARCHIVING, span.count, 0));
        } else {
            complete(span);
        }
    }

    void complete(Span span) {
        spans.remove(span);
        changed(StateRange.complete(span.first, span.last));
    }

    /** Reads on to a batch. The offsets before it hold no records; {@code last < first} adds none. */
    void extend(long first, long last) {
        if (first > end) {
            changed(StateRange.complete(end, first - 1));
            end = first;
        }
        if (last >= end) {
            spans.add(new Span(end, last));
            end = last + 1;
        }
    }

    private void changed(StateRange range) {
        version++;
        StateRange previous = changes.isEmpty() ? null : changes.getLast();
        if (previous != null
                && previous.last() + 1 == range.first()
                && previous.over(range.first(), range.last()).equals(range)) {
            changes.set(changes.size() - 1, range.over(previous.first(), range.last()));
        } else {
            changes.add(range);
        }
    }

    /** Rises with every change of the durable state. */
    public long version() {
        return version;
    }

    /** Raises the version without a change, so that the next update confirms that the state is still this leader's. */
    public long touch() {
        return ++version;
    }

    /** Returns the changes since the last call. The caller stores them or {@linkplain #putBack puts them back}. */
    public StateUpdate takeUpdate() {
        long start = start();
        List<StateRange> taken = changes;
        changes = new ArrayList<>();
        taken.removeIf(range -> range.last() < start);
        return new StateUpdate(start, taken);
    }

    /** Makes an update that may not have been stored part of the next one. */
    public void putBack(StateUpdate update) {
        changes.addAll(0, update.ranges());
    }

    /** Returns the first unfinished offset. */
    public long start() {
        Span first = spans.first();
        return first == null ? end : first.first;
    }

    /** Returns the first offset that was never read. */
    public long end() {
        return end;
    }

    /** Returns the offset at which the next acquisition starts. */
    public long nextOffset() {
        return spans.available.isEmpty() ? end : spans.available.first().first;
    }

    /** Returns the number of offsets before {@code highWatermark} that are not complete. */
    public long lag(long highWatermark) {
        return Math.max(0, highWatermark - end) + spans.records();
    }

    /** Whether the next record to acquire has its last attempt. The group may read up to {@code limit}. */
    public boolean isLastAttemptDue(QueueSettings settings, long limit) {
        return !spans.available.isEmpty()
                && settings.isLastAttempt(spans.available.first().count)
                && spans.available.first().first < limit
                && acquiredRecords() < settings.maxLocks();
    }

    public boolean holdsRecords(String member) {
        return spans.acquired.stream().anyMatch(span -> span.member.equals(member));
    }

    public boolean holdsLastAttempt(String member) {
        return spans.acquired.stream().anyMatch(span -> span.lastAttempt && span.member.equals(member));
    }

    /** Whether so many records wait that those before {@code limit} are not read. */
    public boolean isHeldUp(QueueSettings settings, long limit) {
        return end < limit && waitingRecords() + archivingRecords() >= settings.maxWaiting();
    }

    public long acquiredRecords() {
        return spans.records(Span.State.ACQUIRED);
    }

    /** Returns the number of records that wait for their delivery time or for the end of a back-off. */
    public long waitingRecords() {
        return spans.records(Span.State.WAITING);
    }

    /** Returns the number of records that are on their way to the dead-letter topic. */
    public long archivingRecords() {
        return spans.records(Span.State.REJECTED) + spans.records(Span.State.EXHAUSTED);
    }
}
