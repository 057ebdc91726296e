package io.millrace.sql.wire;

import io.millrace.sql.catalog.Caller;
import io.millrace.sql.type.SqlState;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/** The start of a connection: encryption, the startup message and the password. */
final class Startup {

    static final int MAX_MESSAGE_BYTES = 10_000;
    static final String ALPN = "postgresql";

    private static final int TLS_HANDSHAKE = 0x16;
    private static final int CANCEL_REQUEST = 80_877_102;
    private static final int TLS_REQUEST = 80_877_103;
    private static final int GSS_REQUEST = 80_877_104;
    private static final Pattern OPTION = Pattern.compile("\\s*+(?:-c\\s*+|--)([\\w.-]++)=((?:\\\\.|\\S)*+)\\s*+");

    /** Unbuffered, so that no bytes from before the TLS handshake can be taken for encrypted ones. */
    DataInputStream in;

    MessageWriter out;
    String user;
    String database;
    /** Null on a node that is not secured. */
    String credentialVersion;

    final Map<String, String> settings = new LinkedHashMap<>();

    private final Authenticator authenticator;
    private final boolean local;
    private Socket socket;

    /** @param local whether the client is on this machine */
    Startup(Socket socket, boolean local, Authenticator authenticator) throws IOException {
        this.authenticator = authenticator;
        this.local = local;
        use(socket);
    }

    private void use(Socket transport) throws IOException {
        socket = transport;
        in = new DataInputStream(socket.getInputStream());
        out = new MessageWriter(socket.getOutputStream());
    }

    /**
     * @param canceller receives the process id and the secret key of a cancel request
     * @return the authenticated client; null after a cancel request
     */
    Caller run(BiConsumer<Integer, Integer> canceller) throws IOException {
        Set<Integer> requested = new HashSet<>();
        if (startsWithHandshake()) {
            requested.addAll(Set.of(TLS_REQUEST, GSS_REQUEST));
        }
        while (true) {
            Message message = Message.readStartup(in, MAX_MESSAGE_BYTES);
            int code = message.int32();
            if (code == CANCEL_REQUEST) {
                canceller.accept(message.int32(), message.int32());
                return null;
            }
            if ((code != TLS_REQUEST && code != GSS_REQUEST) || !requested.add(code)) {
                readParameters(code, message);
                return authenticate();
            }
            Optional<SSLContext> tls = code == TLS_REQUEST ? authenticator.tls() : Optional.empty();
            socket.getOutputStream().write(tls.isPresent() ? 'S' : 'N');
            if (tls.isPresent()) {
                encrypt(tls.orElseThrow(), null);
            }
        }
    }

    /** Since PostgreSQL 17, a client may begin with TLS. It must then name the protocol. */
    private boolean startsWithHandshake() throws IOException {
        byte[] first = {in.readByte()};
        if (first[0] != TLS_HANDSHAKE) {
            PushbackInputStream rest = new PushbackInputStream(in);
            rest.unread(first);
            in = new DataInputStream(rest);
            return false;
        }
        SSLContext tls = authenticator.tls().orElseThrow(() -> new IOException("the node has no certificate"));
        if (!ALPN.equals(encrypt(tls, new ByteArrayInputStream(first)).getApplicationProtocol())) {
            throw new IOException("a direct TLS connection needs ALPN");
        }
        return true;
    }

    private SSLSocket encrypt(SSLContext context, InputStream consumed) throws IOException {
        SSLSocket tls = (SSLSocket) context.getSocketFactory().createSocket(socket, consumed, true);
        tls.setHandshakeApplicationProtocolSelector((_, offered) -> offered.contains(ALPN) ? ALPN : "");
        tls.startHandshake();
        use(tls);
        return tls;
    }

    private void readParameters(int version, Message message) throws IOException {
        if (version >>> 16 != 3) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error("unsupported frontend protocol " + (version >>> 16) + "."
                    + (version & 0xffff) + ": the server supports 3.0");
        }
        List<String> extensions = new ArrayList<>();
        for (String name = message.string(); !name.isEmpty(); name = message.string()) {
            String value = message.string();
            switch (name) {
                case "user" -> user = value;
                case "database" -> database = value;
                case "options" -> readOptions(value);
                default -> {
                    if (name.startsWith("_pq_.")) {
                        extensions.add(name);
                    } else {
                        settings.put(name, value);
                    }
                }
            }
        }
        if (user == null || user.isEmpty()) {
            throw SqlState.INVALID_AUTHORIZATION.error("no user name specified in startup packet");
        }
        if ((version & 0xffff) != 0 || !extensions.isEmpty()) {
            out.int32(3 << 16).int32(extensions.size());
            for (String extension : extensions) {
                out.string(extension);
            }
            out.send('v');
        }
    }

    private void readOptions(String options) {
        Matcher option = OPTION.matcher(options);
        for (int at = 0; at < options.length(); at = option.end()) {
            if (!option.region(at, options.length()).lookingAt()) {
                throw SqlState.SYNTAX_ERROR.error("the startup options must have the form -c name=value");
            }
            settings.put(option.group(1).replace('-', '_'), option.group(2).replaceAll("\\\\(.)", "$1"));
        }
    }

    private Caller authenticate() throws IOException {
        String host = socket.getInetAddress().getHostAddress();
        if (!authenticator.isRequired()) {
            if (!local) {
                throw SqlState.INVALID_AUTHORIZATION.error(
                        "the node is not secured, so it accepts SQL connections only from its own machine");
            }
            return new Caller(null, host);
        }
        if (!local && !(socket instanceof SSLSocket)) {
            throw SqlState.INVALID_AUTHORIZATION.error(
                    "connections from other machines need TLS; use sslmode=verify-full");
        }
        credentialVersion = authenticator.credentialVersion(user);
        SSLSocket tls = socket instanceof SSLSocket encrypted ? encrypted : null;
        return new Caller(new Login(in, out, tls, authenticator, user, host).run(), host);
    }
}
