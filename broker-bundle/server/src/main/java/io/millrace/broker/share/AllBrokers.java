package io.millrace.broker.share;

import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Brokers;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.util.function.Function;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;

/** Sends a request to any node. One for this node goes straight to its handler, without encoding or quotas. */
record AllBrokers(Node self, Function<Call, Answer> handlers, Brokers others) implements Brokers {

    @Override
    public AbstractResponse send(int node, AbstractRequest request) throws IOException {
        if (node != self.id()) {
            return others.send(node, request);
        }
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "millrace-node", 0);
        Answer answer =
                handlers.apply(new Call(header, request, InetAddress.getLoopbackAddress(), Endpoint.internal(self)));
        try {
            answer.begin(() -> {});
            return answer.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
