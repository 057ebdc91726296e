package io.millrace.broker.mirror;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MirrorMarks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * What the metadata holds for a partition of a mirror topic. It changes rarely: progress is in the log alone.
 *
 * @param begin the source's start offset when the copy began; records before it are not missing
 * @param unchecked whether compaction at the source may have removed deletions before they were copied, so that the
 *     logs have to be compared
 * @param stop present in the state {@code STOPPED}, and after a failover from it
 * @param point present in the states {@code FENCED} and {@code SEALED}
 * @param setAside what the last realignment gave up
 */
public record MirrorPartition(
        State state,
        long begin,
        boolean unchecked,
        Optional<Stop> stop,
        Optional<Point> point,
        Optional<SetAside> setAside) {

    /** The state of a partition without a record. */
    public static final MirrorPartition NEW =
            new MirrorPartition(State.NEW, 0, false, Optional.empty(), Optional.empty(), Optional.empty());

    public enum State {
        /** The log is empty, and will begin at the source's start offset. */
        NEW,
        COPYING,
        /** The log may differ from the source's, and stays as it is until an operator decides. */
        STOPPED,
        /** The leader finds the common prefix, sets the other records aside, and truncates the log. */
        ALIGNING,
        /** An operator has asked to discard the log and to copy it again. */
        DISCARDING,
        /** During a failover: nothing more is copied, but transactions may still be open. */
        FENCED,
        /** Ready for promotion: nothing more is copied, all is committed, and no transaction is open. */
        SEALED
    }

    public enum Reason {
        /** The source deleted records that were not yet copied. */
        GAP,
        /** The source lacks records that were copied, or has others at their offsets. */
        DIVERGED,
        /** Compaction at the source removed tombstones or transaction markers before they were copied. */
        MISSED_DELETIONS,
        /** The source's topic has another id. */
        TOPIC_RECREATED,
        /** The source's address leads to another cluster. */
        OTHER_CLUSTER
    }

    /** @param offset the end of the log when it stopped */
    public record Stop(Reason reason, long offset, String detail) {}

    /**
     * @param offset everything before it came from the source; the abort markers follow
     * @param sourceEnd the source's end offset at the last contact of this leader; -1 if there was none
     */
    public record Point(long offset, long sourceEnd, List<Aborted> aborted) {}

    /** A transaction that was open at a failover, with the producer id that it has at the source. */
    public record Aborted(long producerId, long firstOffset) {}

    /**
     * @param offset where the log was truncated
     * @param formerEnd where it had ended
     * @param records how many records the source lacks; they are in {@link MirrorChanges#setAsideTopic}
     */
    public record SetAside(long offset, long formerEnd, long records) {}

    public static MirrorPartition of(ClusterImage image, TopicPartition partition) {
        String name = MirrorMarks.name(partition);
        byte[] value = image.values().get(MirrorMarks.PARTITION, name);
        if (value == null) {
            return NEW;
        }
        Fields fields = Fields.decode(name, value);
        return new MirrorPartition(
                State.valueOf(fields.text("state")),
                fields.number("begin"),
                fields.flag("unchecked"),
                fields.object("stop")
                        .map(stop -> new Stop(
                                Reason.valueOf(stop.text("reason")), stop.number("offset"), stop.text("detail"))),
                fields.object("point").map(MirrorPartition::decodePoint),
                fields.object("setAside")
                        .map(aside -> new SetAside(
                                aside.number("offset"), aside.number("formerEnd"), aside.number("records"))));
    }

    private static Point decodePoint(Fields point) {
        return new Point(
                point.number("offset"),
                point.number("sourceEnd"),
                point.list("aborted").stream()
                        .map(aborted -> new Aborted(aborted.number("producerId"), aborted.number("firstOffset")))
                        .toList());
    }

    MetadataRecord record(TopicPartition partition) {
        Map<String, Object> fields =
                new HashMap<>(Map.of("state", state.name(), "begin", begin, "unchecked", unchecked));
        stop.ifPresent(
                it -> fields.put("stop", Map.of("reason", it.reason.name(), "offset", it.offset, "detail", it.detail)));
        point.ifPresent(it -> fields.put("point", encode(it)));
        setAside.ifPresent(it ->
                fields.put("setAside", Map.of("offset", it.offset, "formerEnd", it.formerEnd, "records", it.records)));
        return Fields.encode(MirrorMarks.PARTITION, MirrorMarks.name(partition), fields);
    }

    private static Map<String, ?> encode(Point point) {
        List<Map<String, Long>> aborted = point.aborted.stream()
                .map(it -> Map.of("producerId", it.producerId, "firstOffset", it.firstOffset))
                .toList();
        return Map.of("offset", point.offset, "sourceEnd", point.sourceEnd, "aborted", aborted);
    }

    MirrorPartition in(State next) {
        return new MirrorPartition(next, begin, unchecked, Optional.empty(), Optional.empty(), setAside);
    }

    MirrorPartition beginningAt(long offset) {
        return new MirrorPartition(State.COPYING, offset, false, Optional.empty(), Optional.empty(), setAside);
    }

    /** Returns the state after the log was truncated to the offset. */
    MirrorPartition truncatedTo(long offset, Optional<SetAside> givenUp) {
        State next = offset == 0 ? State.NEW : State.COPYING;
        return new MirrorPartition(next, 0, false, Optional.empty(), Optional.empty(), givenUp);
    }

    MirrorPartition withUnchecked(boolean next) {
        return new MirrorPartition(state, begin, next, stop, point, setAside);
    }

    MirrorPartition stopped(Stop why) {
        return new MirrorPartition(State.STOPPED, begin, unchecked, Optional.of(why), Optional.empty(), setAside);
    }

    MirrorPartition at(State next, Point reached) {
        return new MirrorPartition(next, begin, unchecked, stop, Optional.of(reached), setAside);
    }
}
