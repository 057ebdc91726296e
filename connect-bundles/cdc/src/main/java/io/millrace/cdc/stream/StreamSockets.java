package io.millrace.cdc.stream;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import javax.net.SocketFactory;

/** Creates {@link StreamSocket}s. The PostgreSQL driver instantiates it by the name that {@link #addTo} configures. */
public final class StreamSockets extends SocketFactory {

    private static final String OPTION = "socketFactory";

    /** Configures this factory unless the user has set one, as for a proxy. Changes are polled in that case. */
    public static void addTo(Map<String, String> properties) {
        if (!properties.containsKey("database." + OPTION)) {
            properties.putIfAbsent("driver." + OPTION, StreamSockets.class.getName());
        }
    }

    @Override
    public Socket createSocket() {
        return new StreamSocket();
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return connected(new InetSocketAddress(host, port), null);
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) throws IOException {
        return connected(new InetSocketAddress(host, port), new InetSocketAddress(local, localPort));
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return connected(new InetSocketAddress(host, port), null);
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) throws IOException {
        return connected(new InetSocketAddress(host, port), new InetSocketAddress(local, localPort));
    }

    private static Socket connected(InetSocketAddress address, InetSocketAddress local) throws IOException {
        Socket socket = new StreamSocket();
        try {
            if (local != null) {
                socket.bind(local);
            }
            socket.connect(address, 0);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }
}
