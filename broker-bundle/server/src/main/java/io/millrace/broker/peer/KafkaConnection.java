package io.millrace.broker.peer;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/** A Kafka protocol client connection to another node. One request at a time; not thread-safe. */
public final class KafkaConnection implements AutoCloseable {

    private static final String CLIENT_ID = "millrace-node";

    private final PeerStream stream;
    private int correlationId;

    private KafkaConnection(PeerStream stream) {
        this.stream = stream;
    }

    public static KafkaConnection connect(InetSocketAddress address) throws IOException {
        return new KafkaConnection(PeerStream.connect(address, PeerAuthenticator.NONE));
    }

    /**
     * Uses an authenticated peer connection.
     *
     * @param stream a connection that carries the Kafka protocol from here on
     */
    public static KafkaConnection over(PeerStream stream) {
        return new KafkaConnection(stream);
    }

    /** Blocks for the response. Closes the connection on a timeout. */
    public AbstractResponse send(AbstractRequest request, Duration timeout) throws IOException {
        // A node that is paused, or speaks another protocol, would block this thread forever.
        CompletableFuture<Void> done = new CompletableFuture<>();
        done.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).whenComplete((_, e) -> {
            if (e != null) {
                close();
            }
        });
        try {
            return send(request);
        } catch (AsynchronousCloseException e) {
            throw new IOException("no response within " + timeout.toSeconds() + " s", e);
        } finally {
            done.complete(null);
        }
    }

    private AbstractResponse send(AbstractRequest request) throws IOException {
        ApiKeys api = request.apiKey();
        RequestHeader header = new RequestHeader(
                new RequestHeaderData()
                        .setRequestApiKey(api.id)
                        .setRequestApiVersion(request.version())
                        .setClientId(CLIENT_ID)
                        .setCorrelationId(++correlationId),
                api.requestHeaderVersion(request.version()));
        stream.write(RequestUtils.serialize(header.data(), header.headerVersion(), request.data(), request.version()));
        ByteBuffer response = stream.read();
        return AbstractResponse.parseResponse(response, header);
    }

    @Override
    public void close() {
        stream.close();
    }
}
