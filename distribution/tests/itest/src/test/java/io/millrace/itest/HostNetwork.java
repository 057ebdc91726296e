package io.millrace.itest;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Simulated hosts on this machine, with links that can be taken down: network namespaces on a bridge, with
 * documentation addresses (RFC 5737) and no route to the outside. Needs root and iproute2.
 */
final class HostNetwork implements AutoCloseable {

    /** One host. Prefix a command with {@link #command} to run it there. */
    record Host(String name, String cable, String address) {

        List<String> command() {
            // Not "ip netns exec", which would keep every currently mounted disk mounted.
            return List.of("nsenter", "--net=/run/netns/" + name);
        }
    }

    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final String NETWORK = "198.51.100.";
    /** A MAC address that no interface has. */
    private static final String NO_CARD = "02:00:00:00:00:00";

    private final String bridge;
    private final List<Host> hosts = new ArrayList<>();

    private HostNetwork(String bridge) {
        this.bridge = bridge;
    }

    /** Skips the test, naming {@code tested} and the reason, if the network cannot be created. */
    static HostNetwork create(int hosts, String tested) throws InterruptedException, SocketException {
        assumeTrue("root".equals(System.getProperty("user.name")), tested + " is not tested: a private network needs root");
        List<String> taken = NetworkInterface.networkInterfaces().filter(card -> card.inetAddresses().anyMatch(address -> address.getHostAddress().startsWith(NETWORK)))
                .map(NetworkInterface::getName).toList();
        assumeTrue(taken.isEmpty(), () -> tested + " is not tested: this machine already has an address in the network " + NETWORK + "0, on " + taken
                + "; an interface named mr...b was left by a killed run of this test; remove it with: ip link delete NAME");
        // Interface names have at most 15 characters.
        String prefix = "mr" + ProcessHandle.current().pid() % 10_000_000;
        HostNetwork network = new HostNetwork(prefix + "b");
        assumeTrue(ip("link", "add", network.bridge, "type", "bridge", "forward_delay", "0"),
                tested + " is not tested: iproute2 is not installed, or may not create a bridge here");
        try {
            must("addr", "add", NETWORK + "1/24", "dev", network.bridge);
            must("link", "set", network.bridge, "up");
            for (int index = 0; index < hosts; index++) {
                network.add(new Host(prefix + "h" + index, prefix + "c" + index, NETWORK + (index + 2)));
            }
            return network;
        } catch (RuntimeException failed) {
            network.close();
            throw failed;
        }
    }

    private void add(Host host) throws InterruptedException {
        must("netns", "add", host.name());
        hosts.add(host);
        must("link", "add", host.cable(), "type", "veth", "peer", "name", "eth0", "netns", host.name());
        must("link", "set", host.cable(), "master", bridge, "up");
        must("-n", host.name(), "addr", "add", host.address() + "/24", "dev", "eth0");
        must("-n", host.name(), "link", "set", "lo", "up");
        must("-n", host.name(), "link", "set", "eth0", "up");
    }

    Host host(int index) {
        return hosts.get(index);
    }

    /** Takes the host's link down, which cuts it off from the other hosts and from clients. */
    void pull(int index) throws InterruptedException {
        must("link", "set", hosts.get(index).cable(), "down");
    }

    void plugIn(int index) throws InterruptedException {
        must("link", "set", hosts.get(index).cable(), "up");
    }

    /** Drops all packets between this host and the other hosts. Clients on this machine still reach all of them. */
    void separate(int index) throws InterruptedException {
        for (Host other : hosts) {
            if (other != hosts.get(index)) {
                must("-n", other.name(), "neigh", "replace", hosts.get(index).address(), "lladdr", NO_CARD, "dev", "eth0", "nud", "permanent");
                must("-n", hosts.get(index).name(), "neigh", "replace", other.address(), "lladdr", NO_CARD, "dev", "eth0", "nud", "permanent");
            }
        }
    }

    void unite(int index) throws InterruptedException {
        for (Host other : hosts) {
            if (other != hosts.get(index)) {
                must("-n", other.name(), "neigh", "del", hosts.get(index).address(), "dev", "eth0");
                must("-n", hosts.get(index).name(), "neigh", "del", other.address(), "dev", "eth0");
            }
        }
    }

    private static void must(String... arguments) throws InterruptedException {
        if (!ip(arguments)) {
            throw new IllegalStateException("ip " + String.join(" ", arguments) + " failed");
        }
    }

    private static boolean ip(String... arguments) throws InterruptedException {
        List<String> line = new ArrayList<>(List.of("ip"));
        line.addAll(Arrays.asList(arguments));
        try {
            Result result = Result.of(LIMIT, line, Map.of());
            if (result.exitCode() != 0) {
                System.out.println(String.join(" ", line) + ": " + result.output());
            }
            return result.exitCode() == 0;
        } catch (IOException notInstalled) {
            return false;
        }
    }

    @Override
    public void close() throws InterruptedException {
        for (Host host : hosts) {
            // This also deletes the host's link.
            ip("netns", "del", host.name());
        }
        ip("link", "del", bridge);
    }
}
