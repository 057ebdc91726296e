package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class CommitPathTest {

    private static final int KB = 1024;
    private static final int THRESHOLD = 40 * KB;

    private final CommitPath path = new CommitPath();
    private final Random random = new Random(Seed.get());

    private void commit(int batches, int bytes) {
        for (int i = 0; i < batches; i++) {
            path.appended(bytes);
        }
        path.commitStarted(THRESHOLD);
    }

    /** With five requests in flight, each commit covers those that arrived during the previous one. */
    private int directCommitsOfPipelinedProducer(int batchBytes, int commits) {
        int direct = 0;
        for (int i = 0, batches = 1; i < commits; i++) {
            batches = i % 2 == 0 ? random.nextInt(1, 5) : 5 - batches;
            commit(batches, batchBytes);
            direct += path.isDirect() ? 1 : 0;
        }
        return direct;
    }

    @Test
    void aSaturatingProducerWithLargeBatchesIsSyncedDirectly() {
        assertThat(directCommitsOfPipelinedProducer(64 * KB, 10_000)).isGreaterThan(9_980);
    }

    @Test
    void aSaturatingProducerWithDefaultBatchesStaysInTheJournal() {
        assertThat(directCommitsOfPipelinedProducer(16 * KB, 10_000)).isZero();
    }

    @Test
    void manyProducersWithDefaultBatchesAreSyncedDirectly() {
        for (int i = 0; i < CommitPath.AVERAGED_COMMITS; i++) {
            commit(10, 16 * KB);
        }
        assertThat(path.isDirect()).isTrue();
    }

    @Test
    void largeBatchesStayInTheJournalWhileTheDiskKeepsUpOrOnlyStalls() {
        for (int i = 0; i < 10_000; i++) {
            commit(i % 20 == 0 ? random.nextInt(1, 10_000) : 1, random.nextInt(1, 500 * KB));
            assertThat(path.isDirect()).as("seed %d, commit %d", Seed.get(), i).isFalse();
        }
    }

    @Test
    void aLogReturnsToTheJournalSoonAfterAnyLoad() {
        for (int i = 0; i < 1_000; i++) {
            commit(5, Integer.MAX_VALUE);
        }
        commit(1, 100);
        assertThat(path.isDirect()).isTrue();
        for (int i = 0; i < 2 * CommitPath.AVERAGED_COMMITS; i++) {
            commit(random.nextInt(2), 100);
        }
        assertThat(path.isDirect()).isFalse();
    }

    @Test
    void aLoadJustBelowTheThresholdKeepsEitherPath() {
        for (boolean direct : new boolean[] {false, true}) {
            for (int i = 0; i < 1_000; i++) {
                commit(2, THRESHOLD - KB);
                assertThat(path.isDirect()).isEqualTo(direct);
            }
            directCommitsOfPipelinedProducer(64 * KB, 100);
        }
    }
}
