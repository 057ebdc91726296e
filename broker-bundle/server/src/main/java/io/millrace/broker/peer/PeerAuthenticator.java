package io.millrace.broker.peer;

import io.millrace.broker.tls.TlsChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLException;

/** Authenticates two nodes to each other before the peer handshake. Thread-safe. */
public interface PeerAuthenticator {

    /** No authentication: anything that can connect counts as a node. For trusted networks. */
    PeerAuthenticator NONE = new PeerAuthenticator() {

        @Override
        public TlsChannel authenticateOutgoing(SocketChannel channel, InetSocketAddress other) {
            return null;
        }

        @Override
        public TlsChannel authenticateIncoming(SocketChannel channel, ByteBuffer prefix) {
            return null;
        }
    };

    /**
     * Authenticates an outgoing connection. Blocks.
     *
     * @return the TLS layer to use from now on; null for plaintext
     * @throws PeerRejectedException if either node rejects the other; the message names the fix
     */
    TlsChannel authenticateOutgoing(SocketChannel channel, InetSocketAddress other) throws IOException;

    /**
     * Like {@link #authenticateOutgoing}, for an incoming connection.
     *
     * @param prefix the bytes already read from the connection
     */
    TlsChannel authenticateIncoming(SocketChannel channel, ByteBuffer prefix) throws IOException;

    /** Returns whether nodes present certificates. */
    default boolean isSecured() {
        return this != NONE;
    }

    /** Returns whether nodes without a certificate are accepted too, as they are while a cluster is being secured. */
    default boolean allowsPlaintext() {
        return this == NONE;
    }

    /** Returns the exception to throw for a TLS rejection, which arrives with the other node's first response. */
    default IOException explain(SSLException failure, InetSocketAddress other) {
        return failure;
    }
}
