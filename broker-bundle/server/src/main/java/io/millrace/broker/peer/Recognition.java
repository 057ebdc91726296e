package io.millrace.broker.peer;

import io.millrace.broker.tls.TlsChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLException;

/** Authenticates two nodes to each other before the peer handshake. Thread-safe. */
public interface Recognition {

    /** No authentication: anything that can connect counts as a node. For trusted networks. */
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
     * Authenticates an outgoing connection. Blocks.
     *
     * @return the TLS layer to use from now on; null for plaintext
     * @throws PeerRejectedException if either node rejects the other; the message names the fix
     */
    TlsChannel calling(SocketChannel channel, InetSocketAddress other) throws IOException;

    /**
     * Like {@link #authenticateOutgoing}, for an incoming connection.
     *
     * @param prefix the bytes already read from the connection
     */
    TlsChannel called(SocketChannel channel, ByteBuffer begun) throws IOException;

    /** Returns whether nodes present certificates. */
    default boolean isClosed() {
        return this != NONE;
    }

    /** Returns whether nodes without a certificate are accepted too, as they are while a cluster is being secured. */
    default boolean takesOpen() {
        return this == NONE;
    }

    /** Returns the exception to throw for a TLS rejection, which arrives with the other node's first response. */
    default IOException explained(SSLException failed, InetSocketAddress other) {
        return failed;
    }
}
