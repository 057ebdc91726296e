package io.millrace.cli;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.requests.SaslHandshakeResponse;

/**
 * Sends a single unauthenticated request to exactly one address. Kafka's clients cannot do this, because they switch
 * to the brokers' advertised addresses. All methods block.
 */
final class BrokerProbe {

    private static final int TIMEOUT_MS = 10_000;
    private static final int MAX_RESPONSE_BYTES = 1 << 20;
    /** The oldest version that both Kafka 4 and every broker since 1.0 support. */
    private static final short METADATA_VERSION = 4;

    private static final short HANDSHAKE_VERSION = 1;

    /** @param brokers the advertised addresses */
    record Cluster(String id, List<Address> brokers) {}

    private BrokerProbe() {}

    /** @return empty unless the address is a plaintext listener that requires no authentication */
    static Optional<Cluster> cluster(Address address) {
        try (Socket socket = connect(address)) {
            MetadataRequestData noTopics =
                    new MetadataRequestData().setTopics(List.of()).setAllowAutoTopicCreation(false);
            MetadataResponse response =
                    (MetadataResponse) exchange(socket, new MetadataRequest(noTopics, METADATA_VERSION));
            List<Address> brokers = response.brokers().stream()
                    .map(broker -> new Address(broker.host(), broker.port()))
                    .toList();
            return Optional.ofNullable(response.clusterId()).map(id -> new Cluster(id, brokers));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /**
     * Returns the SASL mechanisms that a listener offers. The list is empty if it does not use SASL.
     *
     * @param tls null to connect in plaintext
     * @return an empty optional if only one side uses TLS
     * @throws IOException if the request times out or the listener's certificate is not trusted
     */
    static Optional<List<String>> mechanisms(Address address, SSLSocketFactory tls, String preferred)
            throws IOException {
        try (Socket plain = connect(address);
                Socket socket = tls == null ? plain : tls.createSocket(plain, address.host(), address.port(), true)) {
            if (socket instanceof SSLSocket encrypted) {
                encrypted.startHandshake();
            }
            SaslHandshakeResponse response = (SaslHandshakeResponse) exchange(
                    socket,
                    new SaslHandshakeRequest(
                            new SaslHandshakeRequestData().setMechanism(preferred), HANDSHAKE_VERSION));
            return Optional.of(
                    response.error() == Errors.ILLEGAL_SASL_STATE ? List.of() : response.enabledMechanisms());
        } catch (SocketTimeoutException e) {
            throw new IOException(
                    address + " did not respond within " + TIMEOUT_MS / 1000 + " s; check that it is a Kafka listener",
                    e);
        } catch (IOException e) {
            if (e.getCause() instanceof CertificateException) {
                throw new IOException(
                        "the certificate of " + address + " is not trusted: " + e.getMessage()
                                + "; pass the CA certificate (PEM) with --ca",
                        e);
            }
            return Optional.empty();
        }
    }

    private static Socket connect(Address address) throws IOException {
        Socket socket = new Socket();
        try {
            socket.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private static AbstractResponse exchange(Socket socket, AbstractRequest request) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), KafkaTarget.CLIENT_ID, 1);
        ByteBuffer body = request.serializeWithHeader(header);
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + body.remaining())
                        .putInt(body.remaining())
                        .put(body)
                        .array());
        DataInputStream input = new DataInputStream(socket.getInputStream());
        int size = input.readInt();
        if (size < 0 || size > MAX_RESPONSE_BYTES) {
            throw new EOFException("not a Kafka response");
        }
        try {
            return AbstractResponse.parseResponse(ByteBuffer.wrap(input.readNBytes(size)), header);
        } catch (RuntimeException e) {
            throw new IOException("not a Kafka response", e);
        }
    }
}
