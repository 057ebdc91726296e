package io.millrace.broker.settings;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The value of {@code listen} or {@code advertised.listen}.
 *
 * @param host a name or an address, without brackets
 */
public record HostPort(String host, int port) {

    private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");
    private static final Pattern LABEL = Pattern.compile("[\\p{L}\\p{N}_-]{1,63}");
    private static final Pattern NUMBERS = Pattern.compile("[0-9.]*");
    private static final String LOCALHOST = "localhost";

    /** @throws IllegalStateException naming what is wrong and the mend */
    public static HostPort parse(String key, String text) {
        if (text.indexOf(',') >= 0) {
            throw wrong(key, text, "is more than one address", "use one HOST:PORT");
        }
        int scheme = text.indexOf("://");
        if (scheme >= 0) {
            throw wrong(key, text, "starts with a protocol", "use " + text.substring(scheme + 3));
        }
        if (text.chars().anyMatch(Character::isWhitespace)) {
            throw wrong(key, text, "contains a space", "use HOST:PORT");
        }
        int colon = text.lastIndexOf(':');
        String host = colon < 0 ? "" : text.substring(0, colon).replaceAll("^\\[(.*)]$", "$1");
        String port = text.substring(colon + 1);
        if (host.isEmpty() || !isHost(host)) {
            throw wrong(key, text, "is not an address", "use HOST:PORT such as 127.0.0.1:9092");
        }
        if (!PORT.matcher(port).matches() || Integer.parseInt(port) > 65_535) {
            throw wrong(key, text, "has no port", "use HOST:PORT with a port from 1 to 65535, such as " + host + ":9092");
        }
        return new HostPort(host, Integer.parseInt(port));
    }

    /** One that is told to clients, who have to be able to connect to it. @throws IllegalStateException as {@link #parse} */
    public static HostPort parseAdvertised(String key, String text) {
        HostPort told = parse(key, text);
        if (told.port == 0) {
            throw wrong(key, text, "has port 0, to which clients cannot connect", "use the port that clients connect to");
        }
        InetAddress address = literal(told.host);
        if (address != null && (address.isAnyLocalAddress() || address.isMulticastAddress() || told.host.equals("255.255.255.255"))) {
            throw wrong(key, text, "is not an address that clients can connect to", "use a host name or address of this machine that they can reach, and set the bind address with listen");
        }
        return told;
    }

    private static IllegalStateException wrong(String key, String text, String what, String mend) {
        return new IllegalStateException(key + "=" + text + " " + what + "; " + mend);
    }

    private static boolean isHost(String host) {
        if (literal(host) != null) {
            return true;
        }
        String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
        return !NUMBERS.matcher(host).matches() && Stream.of(name.split("\\.", -1)).allMatch(label -> LABEL.matcher(label).matches());
    }

    /** @return null if it is a name; an IPv6 zone does not matter */
    private static InetAddress literal(String host) {
        try {
            return InetAddress.ofLiteral(host.replaceAll("%.*", ""));
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /**
     * Where to listen. Clients take {@code localhost} for the loopback address of either family, whichever their system names first, so it stands for
     * all that this machine has.
     *
     * @return one that is unresolved if there is no such host
     */
    public List<InetSocketAddress> toBind() {
        if (!host.equalsIgnoreCase(LOCALHOST)) {
            return List.of(new InetSocketAddress(host, port));
        }
        List<InetSocketAddress> there = Stream.of("127.0.0.1", "::1").map(HostPort::named).filter(HostPort::isThere)
                .map(address -> new InetSocketAddress(address, port)).toList();
        return there.isEmpty() ? List.of(new InetSocketAddress(host, port)) : there;
    }

    /** Where to listen besides, if that is free: who connects to {@code localhost} means this broker also where it was given one address. */
    public List<InetAddress> besides() {
        return host.equals("127.0.0.1") ? Stream.of(named("::1")).filter(HostPort::isThere).toList() : List.of();
    }

    /** One that messages call what people do, not 0:0:0:0:0:0:0:1. */
    private static InetAddress named(String literal) {
        try {
            return InetAddress.getByAddress(literal, InetAddress.ofLiteral(literal).getAddress());
        } catch (UnknownHostException impossible) {
            throw new IllegalArgumentException(literal, impossible);
        }
    }

    /** What to tell clients who are to find it there. Without a loopback address of the other family, the name would lead some of them nowhere. */
    public String toldHost() {
        List<InetSocketAddress> bound = toBind();
        return host.equalsIgnoreCase(LOCALHOST) && bound.size() == 1 && !bound.getFirst().isUnresolved() ? bound.getFirst().getAddress().getHostAddress() : host;
    }

    private static boolean isThere(InetAddress address) {
        try {
            return NetworkInterface.getByInetAddress(address) != null;
        } catch (IOException unknown) {
            return false;
        }
    }

    @Override
    public String toString() {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
