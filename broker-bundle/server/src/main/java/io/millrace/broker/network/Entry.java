package io.millrace.broker.network;

import io.millrace.broker.handler.Handlers;
import io.millrace.broker.login.SaslLogin;
import io.millrace.broker.peer.Hello;
import io.millrace.broker.peer.PeerServer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Endpoint;
import io.millrace.broker.tls.TlsChannel;
import io.millrace.broker.wire.MalformedRequestException;
import io.millrace.broker.wire.RequestDecoder;
import io.millrace.broker.wire.ResponseEncoder;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.network.Send;
import org.apache.kafka.common.network.TransferableChannel;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** The start of a connection: the TLS handshake, then SASL authentication. Runs on the connection's reader thread. */
final class Entry {

    /** The largest frame that is accepted before authentication. */
    private static final int MOST_BYTES = 64 * 1024;
    /** Delays each failure, to slow down password guessing. */
    private static final long AFTER_FAILURE = TimeUnit.MILLISECONDS.toNanos(100);

    /** The client is rejected. The message gives the reason, for the log. */
    static final class RefusedException extends Exception {

        private static final long serialVersionUID = 1L;

        RefusedException(String reason) {
            super(reason);
        }
    }

    /** @param tls null if the listener does not encrypt */
    record Wire(TlsChannel tls, FrameReader frames, MemoryAccount account, TransferableChannel output) {
    }

    private final Entrance entrance;
    private final Wire wire;
    private final InetAddress client;
    private final Endpoint endpoint;
    private final Handlers handlers;

    Entry(Entrance entrance, Wire wire, InetAddress client, Endpoint endpoint, Handlers handlers) {
        this.entrance = entrance;
        this.wire = wire;
        this.client = client;
        this.endpoint = endpoint;
        this.handlers = handlers;
    }

    /**
     * Blocks until the client is authenticated.
     *
     * @param login the SASL session; null if the listener has no SASL
     */
    KafkaPrincipal principal(SaslLogin login) throws IOException, MalformedRequestException, RefusedException {
        KafkaPrincipal byCertificate = entrance.tls() == null ? KafkaPrincipal.ANONYMOUS : encrypted();
        if (login == null) {
            return byCertificate;
        }
        wire.frames.limit(MOST_BYTES);
        while (login.principal() == null) {
            ByteBuffer frame = wire.frames.next();
            if (frame == null) {
                throw new IOException("the client disconnected before it had authenticated");
            }
            wire.account.giveBack(wire.frames.loan());
            if (entrance.nodes() != null && Hello.isHello(frame)) {
                write(PeerServer.redirect(entrance.nodes().get()));
                throw new IOException("the peer is a node and was redirected to the cluster listener");
            }
            if (login.expectsToken()) {
                answerToken(login, frame);
            } else {
                answer(login, frame);
            }
            if (login.failure() != null) {
                throw new RefusedException(login.failure());
            }
        }
        return login.principal();
    }

    private KafkaPrincipal encrypted() throws IOException, RefusedException {
        try {
            return entrance.tls().principal(wire.tls.handshake());
        } catch (SSLException e) {
            throw new RefusedException(TlsTrouble.told(e));
        }
    }

    private void answerToken(SaslLogin login, ByteBuffer frame) throws IOException {
        byte[] token = new byte[frame.remaining()];
        frame.get(token);
        Optional<byte[]> answer = login.token(token, System.currentTimeMillis());
        if (answer.isPresent()) {
            write(ByteBuffer.allocate(Integer.BYTES + answer.get().length).putInt(answer.get().length).put(answer.get()).flip());
        } else {
            LockSupport.parkNanos(AFTER_FAILURE);
        }
    }

    private void write(ByteBuffer whole) throws IOException {
        while (whole.hasRemaining()) {
            wire.output.write(whole);
        }
    }

    private void answer(SaslLogin login, ByteBuffer frame) throws IOException, MalformedRequestException, RefusedException {
        Call call = RequestDecoder.decode(frame, client, endpoint, handlers);
        if (call.header().apiKey() == ApiKeys.API_VERSIONS) {
            try {
                send(call.header(), handlers.handle(call).await());
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            return;
        }
        AbstractResponse response = login(login, call, System.currentTimeMillis());
        if (response == null) {
            throw new RefusedException("the client sent " + call.header().apiKey().name + " before authenticating; set security.protocol and sasl.mechanism in the client");
        }
        if (login.failure() != null) {
            LockSupport.parkNanos(AFTER_FAILURE);
        }
        send(call.header(), response);
    }

    /** @return null if the request is not a SASL request */
    static AbstractResponse login(SaslLogin login, Call call, long nowMillis) {
        return switch (call.request().data()) {
            case SaslHandshakeRequestData request -> login.handshake(request, call.version());
            case SaslAuthenticateRequestData request -> login.authenticate(request, nowMillis);
            default -> null;
        };
    }

    private void send(RequestHeader header, AbstractResponse response) throws IOException {
        Send send = ResponseEncoder.encode(header, response);
        while (!send.completed()) {
            send.writeTo(wire.output);
        }
    }
}
