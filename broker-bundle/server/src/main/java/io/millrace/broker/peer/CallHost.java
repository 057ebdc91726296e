package io.millrace.broker.peer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The answering side of a connection for {@link Call}s. */
public final class CallHost {

    private static final Logger LOG = LoggerFactory.getLogger(CallHost.class);
    static final byte ANSWER = 0;
    static final byte REFUSAL = 1;

    /** Does what is asked. */
    public interface Service {

        /** A message without an answer. Must not block: what comes after it on the connection waits. */
        void tell(Call call, ByteBuffer message);

        /** May block. @throws RefusedException if it is not done; the caller is told why */
        byte[] answer(Hello from, Call call, ByteBuffer question) throws IOException, InterruptedException;
    }

    private CallHost() {
    }

    /** Until the connection ends. */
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
                // What an answer waits for may come behind it on this connection.
                Thread.ofVirtual().name("call of node " + from.node()).start(() -> answer(from, stream, service, id, call, frame));
            }
        }
    }

    private static void answer(Hello from, PeerStream stream, Service service, long id, Call call, ByteBuffer question) {
        byte kind = ANSWER;
        byte[] bytes;
        try {
            if (call == null) {
                throw new RefusedException("the call is unknown here; run the same release on all nodes");
            }
            bytes = service.answer(from, call, question);
        } catch (IOException | RuntimeException refused) {
            LOG.debug("{} of node {}: {}", call, from.node(), refused.toString());
            kind = REFUSAL;
            bytes = String.valueOf(refused.getMessage()).getBytes(StandardCharsets.UTF_8);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return;
        }
        try {
            stream.write(ByteBuffer.allocate(Long.BYTES + 1 + bytes.length).putLong(id).put(kind).put(bytes).flip());
        } catch (IOException gone) {
            LOG.debug("the answer to node {} comes too late: {}", from.node(), gone.toString());
        }
    }
}
