package io.millrace.itest.workload;

import static io.millrace.itest.workload.SecuredCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.queues.QueueWorkload;
import io.millrace.itest.support.SecuredNode;
import java.util.Map;

/** A queue whose members join, leave and freeze. */
final class QueueLoad implements Load {

    private final QueueWorkload queue;

    QueueLoad(SecuredCluster cluster, long seed) throws Exception {
        // It creates its topic and configures its group.
        queue = new QueueWorkload(cluster.settings(SecuredNode.ADMIN, Map.of()), 2, 3, 2, 4, seed);
    }

    @Override
    public void step(int number) {
        // The queue's clients have their own threads.
    }

    @Override
    public long progress() {
        return queue.accepted();
    }

    @Override
    public String verify() throws Exception {
        queue.stopProducing();
        eventually(() -> assertThat(queue.hasNoLag()).as("the queue is empty").isTrue());
        return queue.verify();
    }

    @Override
    public void close() throws InterruptedException {
        queue.close();
    }
}
