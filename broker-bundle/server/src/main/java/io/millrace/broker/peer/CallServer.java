package io.millrace.broker.peer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server side of a connection for {@link Call}s. */
public final class CallServer {

    private static final Logger LOG = LoggerFactory.getLogger(CallServer.class);
    /** The rejection of a request that only a later release knows. This text is part of the peer protocol. */
    public static final String UNKNOWN_CALL = "unknown request type; run the same release on all nodes";

    static final byte RESPONSE = 0;
    static final byte REJECTION = 1;

    /** Handles the calls. */
    public interface Service {

        /** Handles a one-way message. Must not block, because later frames on the connection wait for it. */
        void onMessage(Call call, ByteBuffer message);

        /**
         * Handles a request; may block.
         *
         * @throws PeerRejectedException to reject the request; the caller receives the message
         */
        byte[] onRequest(Hello from, Call call, ByteBuffer request) throws IOException, InterruptedException;
    }

    private CallServer() {}

    /** Serves the connection until it closes. */
    public static void serve(Hello from, PeerStream stream, Service service) throws InterruptedException {
        PeerThreads.start("calls from node " + from.node(), () -> {
                    try {
                        read(from, stream, service);
                    } catch (IOException e) {
                        LOG.debug("node {} disconnected: {}", from.node(), e.toString());
                    } catch (RuntimeException e) {
                        LOG.error("cannot process a message of node {}, closing the connection", from.node(), e);
                    }
                })
                .join();
    }

    private static void read(Hello from, PeerStream stream, Service service) throws IOException {
        while (true) {
            ByteBuffer frame = stream.read();
            long id = frame.getLong();
            Call call = Call.of(frame.get());
            if (id == PeerLink.ONE_WAY_ID) {
                if (call != null) {
                    service.onMessage(call, frame);
                }
            } else {
                // Use a separate thread: the response may depend on a later frame on this connection.
                Thread.ofVirtual()
                        .name("request from node " + from.node())
                        .start(() -> respond(from, stream, service, id, call, frame));
            }
        }
    }

    private static void respond(
            Hello from, PeerStream stream, Service service, long id, Call call, ByteBuffer request) {
        byte kind = RESPONSE;
        byte[] bytes;
        try {
            if (call == null) {
                throw new PeerRejectedException(UNKNOWN_CALL);
            }
            bytes = service.onRequest(from, call, request);
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            LOG.debug("{} request from node {} failed: {}", call, from.node(), e.toString());
            kind = REJECTION;
            bytes = String.valueOf(e.getMessage()).getBytes(StandardCharsets.UTF_8);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        try {
            stream.write(ByteBuffer.allocate(Long.BYTES + 1 + bytes.length)
                    .putLong(id)
                    .put(kind)
                    .put(bytes)
                    .flip());
        } catch (IOException e) {
            LOG.debug("cannot send the response to node {}: {}", from.node(), e.toString());
        }
    }
}
