package io.millrace.broker.peer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server side of a connection for {@link Call}s. */
public final class CallHost {

    private static final Logger LOG = LoggerFactory.getLogger(CallHost.class);
    static final byte ANSWER = 0;
    static final byte REFUSAL = 1;

    /** Handles the calls. */
    public interface Service {

        /** Handles a one-way message. Must not block, because later frames on the connection wait for it. */
        void tell(Call call, ByteBuffer message);

        /**
         * Handles a request; may block.
         *
         * @throws PeerRejectedException to reject the request; the caller receives the message
         */
        byte[] answer(Hello from, Call call, ByteBuffer question) throws IOException, InterruptedException;
    }

    private CallHost() {
    }

    /** Serves the connection until it closes. */
    public static void serve(Hello from, PeerStream stream, Service service) throws IOException {
        while (true) {
            ByteBuffer frame = stream.read();
            long id = frame.getLong();
            Call call = Call.of(frame.get());
            if (id == PeerLink.NO_ANSWER) {
                if (call != null) {
                    service.tell(call, frame);
                }
            } else {
                // Use a separate thread: the response may depend on a later frame on this connection.
                Thread.ofVirtual().name("request from node " + from.node()).start(() -> answer(from, stream, service, id, call, frame));
            }
        }
    }

    private static void answer(Hello from, PeerStream stream, Service service, long id, Call call, ByteBuffer question) {
        byte kind = ANSWER;
        byte[] bytes;
        try {
            if (call == null) {
                throw new RefusedException("unknown request type; run the same release on all nodes");
            }
            bytes = service.answer(from, call, question);
        } catch (IOException | RuntimeException refused) {
            LOG.debug("{} request from node {} failed: {}", call, from.node(), refused.toString());
            kind = REFUSAL;
            bytes = String.valueOf(refused.getMessage()).getBytes(StandardCharsets.UTF_8);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return;
        }
        try {
            stream.write(ByteBuffer.allocate(Long.BYTES + 1 + bytes.length).putLong(id).put(kind).put(bytes).flip());
        } catch (IOException gone) {
            LOG.debug("cannot send the response to node {}: {}", from.node(), gone.toString());
        }
    }
}
