package io.millrace.broker.peer;

import io.millrace.broker.tls.TlsChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLException;

/** How two nodes know each other before one of them says anything. Thread-safe. */
public interface Recognition {

    /** They do not: whoever can connect is a node. For networks that are trusted. */
    Recognition NONE = new Recognition() {

        @Override
        public TlsChannel calling(SocketChannel channel, InetSocketAddress other) {
            return null;
        }

        @Override
        public TlsChannel called(SocketChannel channel, ByteBuffer begun) {
            return null;
        }
    };

    /**
     * For the node that calls; blocks.
     *
     * @return what to speak through from now on; null for the channel itself
     * @throws RefusedException if one of both does not know the other as a node; names the mend
     */
    TlsChannel calling(SocketChannel channel, InetSocketAddress other) throws IOException;

    /** Likewise, for the node that is called. @param begun what was read of the connection already */
    TlsChannel called(SocketChannel channel, ByteBuffer begun) throws IOException;

    /** Whether nodes have something to show. */
    default boolean isClosed() {
        return this != NONE;
    }

    /** Whether those are taken for nodes, too, that have nothing to show: as long as not all of them do. */
    default boolean takesOpen() {
        return this == NONE;
    }

    /** The other node has said no: it does so with the first answer. @return what to throw */
    default IOException explained(SSLException failed, InetSocketAddress other) {
        return failed;
    }
}
