package io.millrace.broker;

import static io.millrace.broker.MirrorSite.send;
import static io.millrace.broker.RestartableNodes.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.metadata.LogTruncation;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.mirror.Mirror;
import io.millrace.broker.mirror.MirrorChanges;
import io.millrace.broker.mirror.MirrorPartition;
import io.millrace.broker.mirror.MirrorPartition.Reason;
import io.millrace.broker.mirror.MirrorTopic.Phase;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The data path of mirrors, between a single node and a cluster of three. */
@Timeout(40)
class MirrorCopyTest {

    private static final String[] COMPACTED = {
        "cleanup.policy", "compact",
        "internal.segment.bytes", "150",
        "delete.retention.ms", "1",
        "min.cleanable.dirty.ratio", "0"
    };

    @TempDir
    static Path directory;

    private static MirrorSite single;
    private static MirrorSite three;

    @BeforeAll
    static void start() throws Exception {
        single = new MirrorSite(directory.resolve("single"), 1);
        three = new MirrorSite(directory.resolve("three"), 3);
    }

    @AfterAll
    static void stop() {
        three.close();
        single.close();
    }

    @Test
    void aCutoverWaitsForOpenTransactionsAndKeepsOffsetsAndTimes() throws Exception {
        single.create("cut", "message.timestamp.type", "LogAppendTime");
        single.write("cut", "gone=0", "a=1");
        deleteBefore(single, "cut", 1);
        try (var producer = single.transaction("cut")) {
            send(producer, "cut", "aborted=2");
            producer.abortTransaction();
            producer.beginTransaction();
            send(producer, "cut", "b=4");
            three.mirror("cut", single);
            three.awaitCopy("cut", single);
            three.decide(image -> MirrorChanges.enter(image, "cut", Phase.CUTTING_OVER));

            assertThat(three.read("cut")).containsExactly("1:a=1");
            assertThatThrownBy(() -> three.write("cut", "x=y")).hasCauseInstanceOf(PolicyViolationException.class);
            assertThatThrownBy(() -> deleteBefore(three, "cut", 2)).hasCauseInstanceOf(PolicyViolationException.class);
            try (var local = three.transaction("cut")) {
                assertThatThrownBy(() -> send(local, "cut", "x=y")).hasMessageContaining("read-only mirror");
                local.abortTransaction();
            }
            assertThat(MirrorChanges.isSealed(three.metadata().image(), "cut")).isFalse();
            producer.commitTransaction();
        }

        assertThat(three.promote("cut", Phase.CUTTING_OVER).offset()).isEqualTo(6);

        assertThat(three.records("cut").stream().map(ConsumerRecord::timestamp))
                .isEqualTo(single.records("cut").stream()
                        .map(ConsumerRecord::timestamp)
                        .toList());
        three.write("cut", "c=6");
        assertThat(three.read("cut")).containsExactly("1:a=1", "4:b=4", "6:c=6");
    }

    @Test
    void anEmptySourceGivesItsOffsetsAndOnlyItsDeletionsRemoveRecords() throws Exception {
        single.create("empty");
        single.write("empty", "a=0", "b=1");
        deleteBefore(single, "empty", 2);
        three.mirror("empty", single);
        three.awaitCopy("empty", single);
        assertThat(three.log("empty").startOffset()).isEqualTo(2);
        assertThat(three.log("empty").config().get("retention.ms")).isEqualTo("-1");

        three.promote("empty", Phase.CUTTING_OVER);

        await(() -> three.log("empty").config().get("retention.ms").equals("604800000"));
    }

    @Test
    void aNewLeaderResumesFromItsLogWithBatchesAboveTheFetchSize() throws Exception {
        single.create("resume");
        single.write("resume", "a=" + "x".repeat(100_000));
        // Node 1 stays, because the test uses it.
        Mirror limited = three.link("resume", single, 200_000);
        three.metadata()
                .topicChanges()
                .create("resume", 1, List.of(PartitionState.created(List.of(2, 3, 1))), true, true, Map.of());
        three.decide(_ -> MirrorChanges.mark(limited, three.metadata().clusterId(), "resume", single.id("resume")));
        three.awaitCopy("resume", single);

        three.nodes.stop(2);
        single.write("resume", "b=1");
        three.awaitCopy("resume", single);
        three.nodes.start(2, 0);
        single.nodes.stop(1);
        single.nodes.start(1, 0);
        single.write("resume", "c=2");

        three.awaitCopy("resume", single);
        assertThat(three.read("resume")).hasSize(3).isEqualTo(single.read("resume"));
    }

    @Test
    void aBacklogOfManyResponsesArrivesIntact() throws Exception {
        single.create("backlog");
        single.write(
                "backlog",
                IntStream.range(0, 48)
                        .mapToObj(number -> number + "=" + (number + " ").repeat(300_000))
                        .toArray(String[]::new));

        three.mirror("backlog", single);

        three.awaitCopy("backlog", single);
        assertThat(three.read("backlog").stream().map(String::hashCode))
                .hasSize(48)
                .isEqualTo(single.read("backlog").stream().map(String::hashCode).toList());
    }

    @Test
    void aGapStopsThePartitionUntilItIsAccepted() throws Exception {
        single.create("gap");
        three.mirror("gap", single);
        three.awaitCopy("gap", single);
        three.disconnect("gap");
        single.write("gap", "a=0", "b=1", "c=2");
        deleteBefore(single, "gap", 2);
        three.link("gap", single, 0);

        assertThat(three.awaitStop("gap").reason()).isEqualTo(Reason.GAP);

        three.decide(image -> MirrorChanges.recopy(image, new TopicPartition("gap", 0)));
        three.awaitCopy("gap", single);
        assertThat(three.read("gap")).containsExactly("2:c=2");
    }

    @ParameterizedTest
    @CsvSource({"shorter, 0", "rewritten, 3"})
    void aTruncatedSourceStopsThePartitionUntilItIsRealigned(String topic, int written) throws Exception {
        single.create(topic);
        single.write(topic, "a=0", "b=1", "c=2");
        three.mirror(topic, single);
        three.awaitCopy(topic, single);
        three.disconnect(topic);
        single.decide(image -> LogTruncation.records(image, single.metadata().led(new TopicPartition(topic, 0)), 1));
        single.write(topic, numbered("new", written));
        three.link(topic, single, 0);

        assertThat(three.awaitStop(topic).reason()).isEqualTo(Reason.DIVERGED);
        assertThat(three.read(topic)).containsExactly("0:a=0", "1:b=1", "2:c=2");

        three.decide(image -> MirrorChanges.realign(image, new TopicPartition(topic, 0)));
        three.awaitCopy(topic, single);
        assertThat(three.read(topic)).isEqualTo(single.read(topic));
        assertThat(three.read(topic + ".set-aside")).containsExactly("0:b=1", "1:c=2");
    }

    @Test
    void aRecreatedTopicAndAnotherClusterStopThePartition() throws Exception {
        single.create("again");
        single.write("again", "old=0");
        three.mirror("again", single);
        three.awaitCopy("again", single);
        three.decide(
                _ -> List.of(new Mirror("again", single.nodes.address(1), Map.of(), "another", 0, Map.of()).record()));
        assertThat(three.awaitStop("again").reason()).isEqualTo(Reason.OTHER_CLUSTER);
        single.metadata().topicChanges().delete(single.id("again"));
        single.create("again");
        single.write("again", "new=0", "new=1");
        three.link("again", single, 0);
        three.decide(image -> MirrorChanges.retry(image, new TopicPartition("again", 0)));
        assertThat(three.awaitStop("again").reason()).isEqualTo(Reason.TOPIC_RECREATED);

        three.decide(image -> MirrorChanges.rebind(image, "again", single.id("again")));

        three.awaitCopy("again", single);
        assertThat(three.read("again")).containsExactly("0:new=0", "1:new=1");
        assertThat(three.read("again.set-aside")).containsExactly("0:old=0");
    }

    @Test
    void aTombstoneThatExpiredDuringAnOutageIsNoticed() throws Exception {
        single.create("missed", COMPACTED);
        single.write("missed", "kept=0", "deleted=1", "other=2");
        three.mirror("missed", single);
        three.awaitCopy("missed", single);
        three.disconnect("missed");
        single.write("missed", "deleted");
        compactUntil("missed", "deleted");
        three.link("missed", single, 0);

        assertThat(three.awaitStop("missed").reason()).isEqualTo(Reason.MISSED_DELETIONS);

        three.decide(image -> MirrorChanges.realign(image, new TopicPartition("missed", 0)));
        three.awaitCopy("missed", single);
        three.promote("missed", Phase.CUTTING_OVER);
        assertThat(three.read("missed"))
                .contains("0:kept=0", "2:other=2")
                .noneMatch(record -> record.contains("deleted"));
    }

    private static void compactUntil(String topic, String absent) throws Exception {
        await(() -> {
            single.write(topic, "filler=x");
            return single.read(topic).stream().noneMatch(record -> record.contains(absent));
        });
    }

    @ParameterizedTest
    @CsvSource({"plain, false, false", "reversed, true, false", "tiered, false, true", "tiered-reversed, true, true"})
    void aFailbackSetsAsideWhatTheFailoverLost(String topic, boolean reversed, boolean tiered) throws Exception {
        MirrorSite old = reversed ? three : single;
        MirrorSite standby = reversed ? single : three;
        old.create(
                topic,
                tiered
                        ? new String[] {
                            "remote.storage.enable",
                            "true",
                            "local.retention.bytes",
                            "0",
                            "internal.segment.bytes",
                            "200"
                        }
                        : new String[0]);
        old.write(topic, numbered("common", 5));
        standby.mirror(topic, old);
        try (var torn = old.transaction(topic + "-torn");
                var late = old.transaction(topic + "-late")) {
            send(torn, topic, "torn=5");
            standby.awaitCopy(topic, old);
            MirrorPartition.Point point = standby.promote(topic, Phase.FAILING_OVER);
            assertThat(point.offset()).isEqualTo(6);
            assertThat(point.aborted())
                    .extracting(MirrorPartition.Aborted::firstOffset)
                    .containsExactly(5L);
            torn.commitTransaction();
            await(() -> old.log(topic).lastStableOffset() == 7);
            old.write(topic, numbered("lost", 4));
            await(() -> !tiered || old.log(topic).local().startOffset() > 7);
            send(late, topic, "late=11");
            standby.write(topic, "new=7");

            old.failBack(topic, standby);

            old.awaitCopy(topic, standby);
            late.commitTransaction();
        }
        standby.write(topic, "new=8");
        old.awaitCopy(topic, standby);
        assertThat(old.state(topic).setAside().orElseThrow().offset()).isBetween(3L, 5L);
        assertThat(old.records(topic + ".set-aside"))
                .map(record -> record.key() + " "
                        + new String(
                                        record.headers()
                                                .lastHeader("millrace.origin")
                                                .value(),
                                        US_ASCII)
                                .replace(topic, ""))
                .containsExactly("torn -0@5", "lost -0@7", "lost -0@8", "lost -0@9", "lost -0@10", "late -0@11");
        old.promote(topic, Phase.CUTTING_OVER);
        old.write(topic, "back=9");
        assertThat(old.read(topic))
                .containsExactly(
                        "0:common=0",
                        "1:common=1",
                        "2:common=2",
                        "3:common=3",
                        "4:common=4",
                        "7:new=7",
                        "8:new=8",
                        "9:back=9");
    }

    @Test
    void aTieredPartitionCanBeCopiedAgain() throws Exception {
        single.create(
                "recopy",
                "remote.storage.enable",
                "true",
                "local.retention.bytes",
                "0",
                "internal.segment.bytes",
                "200");
        single.write("recopy", numbered("a", 6));
        three.mirror("recopy", single);
        await(() -> three.log("recopy").local().startOffset() > 2);
        three.disconnect("recopy");
        single.metadata().topicChanges().delete(single.id("recopy"));
        single.create("recopy");
        single.write("recopy", numbered("b", 2));
        three.link("recopy", single, 0);

        three.decide(image -> MirrorChanges.rebind(image, "recopy", single.id("recopy")));

        three.awaitCopy("recopy", single);
        assertThat(three.read("recopy")).containsExactly("0:b=0", "1:b=1");
        assertThat(three.read("recopy.set-aside")).hasSize(6);
    }

    private static String[] numbered(String key, int count) {
        return IntStream.range(0, count).mapToObj(number -> key + "=" + number).toArray(String[]::new);
    }

    private static void deleteBefore(MirrorSite site, String topic, long offset) throws Exception {
        try (Admin admin = site.admin()) {
            admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset)))
                    .all()
                    .get();
        }
    }
}
