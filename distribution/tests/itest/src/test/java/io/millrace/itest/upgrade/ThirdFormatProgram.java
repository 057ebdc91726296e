package io.millrace.itest.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.PluginFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The {@code job run} program of {@link ThirdFormat}: {@link VisitCounter}, with an argument, a system property and a
 * setting. It has counted one visit of each page. The visits were deleted, so only its state has the counts.
 */
record ThirdFormatProgram(ArchivedCluster cluster, ArchivedTopics topics) {

    static final String JOB = "visit-counter";

    /** Enough state to be worth a checkpoint. */
    private static final int PAGES = 3000;

    void write(Path scratch) throws Exception {
        topics.create("visits");
        topics.create("visit-counts");
        Path jar = PluginFile.of(VisitCounter.class).writeTo(scratch.resolve(JOB + "-1.0.0.jar"));
        cluster.command(
                "job", "run", jar.toString(), "-Dstore=counts", "statestore.cache.max.bytes=0", "--", "visit-counts");
        topics.send(
                IntStream.range(0, PAGES).mapToObj(ThirdFormatProgram::visit).toList());
        topics.await("visit-counts", PAGES);
        try (Admin admin = topics.admin()) {
            admin.deleteRecords(Map.of(new TopicPartition("visits", 0), RecordsToDelete.beforeOffset(PAGES)))
                    .all()
                    .get();
        }
    }

    void verify() throws Exception {
        topics.send(List.of(visit(0), visit(PAGES - 1), visit(PAGES)));
        assertThat(topics.awaitValues("visit-counts", PAGES + 3))
                .isEqualTo(Stream.concat(
                                IntStream.range(0, PAGES).mapToObj(page -> "page-" + page + "=1"),
                                Stream.of("page-0=2", "page-2999=2", "page-3000=1"))
                        .toList());
    }

    private static ProducerRecord<String, String> visit(int page) {
        return new ProducerRecord<>("visits", "page-" + page, "visit");
    }
}
