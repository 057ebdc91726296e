package io.millrace.kernel.http;

import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.OtherNodes;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the same request to all other live nodes concurrently. */
public record Round(Neighbours neighbours) implements OtherNodes {

    private static final Logger LOG = LoggerFactory.getLogger(Round.class);

    @Override
    public int self() {
        return neighbours.self();
    }

    @Override
    public Map<Integer, HttpAnswer> ask(String method, String target, Map<String, String> headers, Duration limit) throws InterruptedException {
        Map<String, String> passed = new HashMap<>(headers);
        passed.keySet().retainAll(Forwarding.REQUEST);
        Map<Integer, HttpAnswer> answers = new ConcurrentSkipListMap<>();
        List<Thread> asking = new ArrayList<>();
        for (ClusterNode node : neighbours.others()) {
            asking.add(Thread.ofVirtual().start(() -> {
                try {
                    answers.put(node.id(), Forwarding.answer(neighbours.call(node, method, target, passed, BodyPublishers.noBody(), limit)));
                } catch (IOException silent) {
                    LOG.debug("{} {}: {}", method, target, silent.getMessage());
                } catch (InterruptedException stopping) {
                    Thread.currentThread().interrupt();
                }
            }));
        }
        for (Thread each : asking) {
            each.join();
        }
        return answers;
    }
}
