package io.millrace.broker.mirror.control;

import io.millrace.broker.mirror.SourceSettings;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.utils.Utils;

/**
 * Finds out why a source does not respond, which Kafka's clients report only as a timeout. It also keeps them from a
 * port of another protocol, whose first bytes they would take for the size of a huge response.
 */
final class SourceProbe {

    private static final int TIMEOUT_MS = 5000;
    private static final int MAX_RESPONSE_BYTES = 64 << 10;

    private final Map<String, ?> settings;
    private final String protocol;

    private SourceProbe(AdminClientConfig config) {
        settings = config.values();
        protocol = config.getString("security.protocol").toUpperCase(Locale.ROOT);
    }

    /** Blocks. Returns empty if one of the addresses responds like a Kafka broker. */
    static Optional<String> problem(String bootstrap, Map<String, String> client) {
        SourceProbe probe = new SourceProbe(new AdminClientConfig(SourceSettings.forClient(bootstrap, client)));
        Optional<String> problem = Optional.empty();
        for (String address : bootstrap.split(",", -1)) {
            problem = probe.connect(address);
            if (problem.isEmpty()) {
                break;
            }
        }
        return problem;
    }

    private Optional<String> connect(String address) {
        String host = Utils.getHost(address);
        String failure = "cannot connect to " + address + " (%s); check the address, and that the source is running";
        try (Socket plain = new Socket()) {
            plain.connect(new InetSocketAddress(host, Utils.getPort(address)), TIMEOUT_MS);
            plain.setSoTimeout(TIMEOUT_MS);
            failure =
                    "the TLS handshake with " + address + " failed (%s); check security.protocol, that the trust store"
                            + " has the source's CA, and that its certificate names this host";
            try (Socket socket = protocol.endsWith("SSL") ? encrypt(plain, host) : plain) {
                failure = address + " does not respond like a Kafka broker with security.protocol=" + protocol
                        + (protocol.endsWith("SSL")
                                ? "; check the port, and whether it requires a client certificate"
                                : "; check the port, and pass the TLS settings with --client-config");
                exchange(socket, ApiKeys.API_VERSIONS, 0, 0);
                if (!protocol.startsWith("SASL")) {
                    failure = address + " requires a login; pass the SASL settings with --client-config";
                    // An empty array asks for no topics.
                    exchange(socket, ApiKeys.METADATA, 4, Integer.BYTES + 1);
                }
            }
            return Optional.empty();
        } catch (SocketTimeoutException _) {
            return Optional.of(address + " does not respond; check the network, that the source is running, and that"
                    + " this is its Kafka port");
        } catch (IOException | KafkaException e) {
            String reason = e instanceof UnknownHostException ? "unknown host" : e.getMessage();
            return Optional.of(failure.replace("%s", String.valueOf(reason)));
        }
    }

    private Socket encrypt(Socket plain, String host) throws IOException {
        try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
            factory.configure(settings);
            SSLSocket socket = (SSLSocket)
                    factory.sslContext().getSocketFactory().createSocket(plain, host, plain.getPort(), true);
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm(
                    (String) settings.get("ssl.endpoint.identification.algorithm"));
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            return socket;
        }
    }

    /** Sends a request whose client id is empty and whose body is all zeros, and skips the response. */
    private static void exchange(Socket socket, ApiKeys api, int version, int bodyBytes) throws IOException {
        int size = 2 * Short.BYTES + Integer.BYTES + Short.BYTES + bodyBytes;
        ByteBuffer request = ByteBuffer.allocate(Integer.BYTES + size);
        socket.getOutputStream()
                .write(request.putInt(size)
                        .putShort(api.id)
                        .putShort((short) version)
                        .array());
        DataInputStream response = new DataInputStream(socket.getInputStream());
        int length = response.readInt();
        if (length < 0 || length > MAX_RESPONSE_BYTES) {
            throw new IOException("not a Kafka response");
        }
        response.skipNBytes(length);
    }
}
