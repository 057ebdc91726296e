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
 * Hosts on this machine that reach each other and this one by cables which can be pulled: network namespaces on a bridge, with addresses that are nobody's
 * (RFC 5737) and no way out. Needs root and iproute2.
 */
final class HostNetwork implements AutoCloseable {

    /** One of them. What runs there has {@link #command} before it. */
    record Host(String name, String cable, String address) {

        List<String> command() {
            // Not "ip netns exec", which would keep each disk mounted that is so now.
            return List.of("nsenter", "--net=/run/netns/" + name);
        }
    }

    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final String NETWORK = "198.51.100.";
    /** Nobody has it. */
    private static final String NO_CARD = "02:00:00:00:00:00";

    private final String bridge;
    private final List<Host> hosts = new ArrayList<>();

    private HostNetwork(String bridge) {
        this.bridge = bridge;
    }

    /** Where it cannot be made, the test of what is said is skipped with the reason. */
    static HostNetwork create(int hosts, String tested) throws InterruptedException, SocketException {
        assumeTrue("root".equals(System.getProperty("user.name")), tested + " is not tested: a network of its own needs root");
        List<String> taken = NetworkInterface.networkInterfaces().filter(card -> card.inetAddresses().anyMatch(address -> address.getHostAddress().startsWith(NETWORK)))
                .map(NetworkInterface::getName).toList();
        assumeTrue(taken.isEmpty(), () -> tested + " is not tested: this machine has an address in the network " + NETWORK + "0 itself, on " + taken
                + "; one named mr...b was left by a killed run of this test, and goes with: ip link delete NAME");
        // A name of an interface has 15 letters at most.
        String prefix = "mr" + ProcessHandle.current().pid() % 10_000_000;
        HostNetwork network = new HostNetwork(prefix + "b");
        assumeTrue(ip("link", "add", network.bridge, "type", "bridge", "forward_delay", "0"),
                tested + " is not tested: there is no iproute2, or it may make no bridge here");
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

    /** Nobody reaches the host, and it reaches nobody. */
    void pull(int index) throws InterruptedException {
        must("link", "set", hosts.get(index).cable(), "down");
    }

    void plugIn(int index) throws InterruptedException {
        must("link", "set", hosts.get(index).cable(), "up");
    }

    /** The other hosts and this one lose what they send to each other. Clients on this machine reach all of them. */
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
            // Its cable goes with it.
            ip("netns", "del", host.name());
        }
        ip("link", "del", bridge);
    }
}
