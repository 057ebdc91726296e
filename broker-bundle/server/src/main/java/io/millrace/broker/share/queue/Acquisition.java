package io.millrace.broker.share.queue;

import java.util.ArrayList;
import java.util.List;

/** One member's acquisition of records from a {@link SharePartition}: lowest offsets first, batch by batch. */
public final class Acquisition {

    /** Bounds the time for which a run of undeliverable records blocks the other members. */
    private static final int MAX_READ_BYTES = 4 << 20;

    /** Offsets that the member now holds. */
    public record Range(long first, long last, int deliveryCount) {}

    private final SharePartition partition;
    private final Spans spans;
    private final Demand demand;
    private final Batches batches;
    private final QueueSettings settings;
    private final Now now;
    private final List<Span> acquired = new ArrayList<>();
    private long maxRecords;
    private long records;
    private long bytes;
    private long readBytes;
    private Batches.Batch batch;
    private boolean batchDelivered;
    /** Whether the records have failed so often that they are delivered without others. */
    private boolean isolated;

    private List<Range> ranges;

    Acquisition(
            SharePartition partition, Spans spans, Demand demand, Batches batches, QueueSettings settings, Now now) {
        this.partition = partition;
        this.spans = spans;
        this.demand = demand;
        this.batches = batches;
        this.settings = settings;
        this.now = now;
        this.maxRecords = Math.min(demand.maxRecords(), settings.maxLocks() - spans.records(Span.State.ACQUIRED));
    }

    /** In ascending order. */
    public List<Range> ranges() {
        return ranges;
    }

    public long records() {
        return records;
    }

    /** Whether it stopped reading early, so that another attempt may find records at once. */
    public boolean wasCutShort() {
        return readBytes >= MAX_READ_BYTES;
    }

    Acquisition run() {
        boolean more = true;
        while (more && records < maxRecords && !wasCutShort()) {
            try {
                more = spans.available.isEmpty() ? readOn() : examine(spans.available.first());
            } catch (Batches.NotLoadedException _) {
                more = false;
            }
        }
        ranges = acquired.stream()
                .map(span -> new Range(span.first, span.last, span.count))
                .toList();
        return this;
    }

    private boolean readOn() {
        long waiting = spans.records() - spans.records(Span.State.ACQUIRED);
        if (waiting >= settings.maxWaiting() || partition.end() >= batches.limit()) {
            return false;
        }
        if (moveTo(partition.end())) {
            partition.extend(batch.first(), batch.last());
        } else {
            partition.extend(batches.limit(), batches.limit() - 1);
        }
        return true;
    }

    private boolean moveTo(long offset) {
        if (batch == null || batch.last() < offset) {
            batch = batches.at(offset);
            batchDelivered = false;
            readBytes += batch == null ? 0 : batch.bytes();
        }
        return batch != null;
    }

    /** Decides about the first offsets of an available span. Returns false if the acquisition has to end. */
    private boolean examine(Span span) {
        if (span.first >= batches.limit()) {
            return false;
        }
        long next = moveTo(span.first) ? batch.first() : batches.limit();
        if (next > span.first) {
            // Compaction has removed these offsets.
            partition.complete(spans.cut(span, span.first, next - 1));
            return true;
        }
        long last = Math.min(span.last, batch.last());
        if (!batch.isDeliverable()) {
            partition.complete(spans.cut(span, span.first, last));
            return true;
        }
        if (span.count > 0 || !batch.hasDelays()) {
            return acquire(span, last);
        }
        long earliest = batch.deliverAt(span.first);
        boolean due = earliest <= now.millis();
        long runLast = span.first;
        while (runLast < last && (batch.deliverAt(runLast + 1) <= now.millis()) == due) {
            earliest = Math.min(earliest, batch.deliverAt(++runLast));
        }
        if (due) {
            return acquire(span, runLast);
        }
        // One span serves the whole run: its batch is examined again when the earliest record is due.
        spans.set(spans.cut(span, span.first, runLast), Span.State.WAITING, earliest, null);
        return true;
    }

    private boolean acquire(Span span, long last) {
        boolean lastAttempt = settings.isLastAttempt(span.count);
        if (lastAttempt && !(demand.alone() && acquired.isEmpty())) {
            return false;
        }
        Span previous = acquired.isEmpty() ? null : acquired.getLast();
        long limit = span.count == 0 ? Long.MAX_VALUE : settings.redeliveryLimit(span.count, span.origin.size);
        if (previous == null) {
            isolated = limit != Long.MAX_VALUE;
            maxRecords = Math.min(maxRecords, limit);
        } else if (isolated ? previous.count != span.count + 1 : limit != Long.MAX_VALUE) {
            return false;
        }
        if (!batchDelivered) {
            if (bytes + batch.bytes() > demand.maxBytes() && (bytes > 0 || !demand.atLeastOneBatch())) {
                return false;
            }
            batchDelivered = true;
            bytes += batch.bytes();
        }
        long upTo = demand.strict() || isolated ? Math.min(last, span.first + (maxRecords - records) - 1) : last;
        Span part = spans.cut(span, span.first, upTo);
        batches.deliver(part.first, part.last);
        records += part.size();
        part.lastAttempt = lastAttempt;
        boolean continues = previous != null && previous.last + 1 == part.first && previous.count == part.count + 1;
        if (part.count == 0) {
            continues = continues && (demand.strict() || previous.size() < demand.rangeSize());
            part.origin = continues ? previous.origin : new Span.Origin();
            part.origin.size += part.size();
        }
        if (continues && previous.origin == part.origin) {
            spans.join(previous, part);
        } else {
            part.count++;
            spans.set(part, Span.State.ACQUIRED, now.ticks() + settings.lockMs(), demand.member());
            acquired.add(part);
        }
        return true;
    }
}
