package io.millrace.kernel.http;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.OtherNodes;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the same request to all other live nodes concurrently. */
public record ScatterGather(PeerNodes peers) implements OtherNodes {

    private static final Logger LOG = LoggerFactory.getLogger(ScatterGather.class);
    private static final Duration POST_TIMEOUT = Duration.ofSeconds(30);

    @Override
    public int self() {
        return peers.self();
    }

    @Override
    public Map<Integer, HttpAnswer> ask(String method, String target, Map<String, String> headers, Duration timeout)
            throws InterruptedException {
        Map<String, String> forwardedHeaders = new HashMap<>(headers);
        forwardedHeaders.keySet().retainAll(RequestForwarder.FORWARDED_HEADERS);
        Map<Integer, HttpAnswer> responses = new ConcurrentSkipListMap<>();
        List<Thread> threads = new ArrayList<>();
        for (ClusterNode node : peers.others()) {
            threads.add(Thread.ofVirtual().start(() -> {
                try {
                    responses.put(
                            node.id(),
                            RequestForwarder.toHttpAnswer(peers.call(
                                    node, method, target, forwardedHeaders, BodyPublishers.noBody(), timeout)));
                } catch (IOException e) {
                    LOG.debug("{} {}: {}", method, target, e.getMessage());
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        return responses;
    }

    @Override
    public HttpAnswer post(int node, String target, Map<String, String> headers, byte[] json)
            throws InterruptedException {
        ClusterNode live = peers.others().stream()
                .filter(other -> other.id() == node)
                .findFirst()
                .orElseThrow(() -> new HttpError(503, "node " + node + " is not a live node of this cluster"));
        try {
            return RequestForwarder.toHttpAnswer(
                    peers.call(live, "POST", target, headers, BodyPublishers.ofByteArray(json), POST_TIMEOUT));
        } catch (IOException e) {
            throw new HttpError(503, e.getMessage());
        }
    }

    @Override
    public Optional<HttpAnswer> askLeader(String duty, HttpCall call) throws InterruptedException {
        Cluster cluster = peers.cluster();
        URI target = URI.create("/" + String.join("/", call.path()));
        return Optional.ofNullable(
                cluster == null ? null : new RequestForwarder(peers).forward(duty, cluster, target, call));
    }
}
