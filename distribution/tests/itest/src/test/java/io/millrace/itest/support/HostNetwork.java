package io.millrace.itest.support;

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
 * documentation addresses (RFC 5737) and no route to the outside. Needs root and iproute2. Only one can exist at a
 * time, so a test class that creates one must be marked {@link SeveralNodes}.
 */
public final class HostNetwork implements AutoCloseable {

    /** One host. Prefix a command with {@link #command} to run it there. */
    public record Host(String name, String link, String address) {

        public List<String> command() {
            // Not "ip netns exec", which would keep every currently mounted disk mounted.
            return List.of("nsenter", "--net=/run/netns/" + name);
        }
    }

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String NETWORK = "198.51.100.";
    /** A MAC address that no interface has. */
    private static final String UNUSED_MAC = "02:00:00:00:00:00";

    private final String bridge;
    private final List<Host> hosts = new ArrayList<>();

    private HostNetwork(String bridge) {
        this.bridge = bridge;
    }

    /** Skips the test, naming {@code tested} and the reason, if the network cannot be created. */
    public static HostNetwork create(int hosts, String tested) throws InterruptedException, SocketException {
        assumeTrue(
                "root".equals(System.getProperty("user.name")),
                tested + " is not tested: a private network needs root");
        List<String> conflicting = NetworkInterface.networkInterfaces()
                .filter(device -> device.inetAddresses()
                        .anyMatch(address -> address.getHostAddress().startsWith(NETWORK)))
                .map(NetworkInterface::getName)
                .toList();
        assumeTrue(
                conflicting.isEmpty(),
                () -> tested + " is not tested: this machine already has an address in the network " + NETWORK
                        + "0, on " + conflicting
                        + "; an interface named mr...b was left by a killed run of this test; remove it with: ip link"
                        + " delete NAME");
        // Interface names have at most 15 characters.
        String prefix = "mr" + ProcessHandle.current().pid() % 10_000_000;
        HostNetwork network = new HostNetwork(prefix + "b");
        assumeTrue(
                ip("link", "add", network.bridge, "type", "bridge", "forward_delay", "0"),
                tested + " is not tested: iproute2 is not installed, or may not create a bridge here");
        try {
            ipOrFail("addr", "add", NETWORK + "1/24", "dev", network.bridge);
            ipOrFail("link", "set", network.bridge, "up");
            for (int index = 0; index < hosts; index++) {
                network.add(new Host(prefix + "h" + index, prefix + "c" + index, NETWORK + (index + 2)));
            }
            return network;
        } catch (RuntimeException e) {
            network.close();
            throw e;
        }
    }

    private void add(Host host) throws InterruptedException {
        ipOrFail("netns", "add", host.name());
        hosts.add(host);
        ipOrFail("link", "add", host.link(), "type", "veth", "peer", "name", "eth0", "netns", host.name());
        ipOrFail("link", "set", host.link(), "master", bridge, "up");
        ipOrFail("-n", host.name(), "addr", "add", host.address() + "/24", "dev", "eth0");
        ipOrFail("-n", host.name(), "link", "set", "lo", "up");
        ipOrFail("-n", host.name(), "link", "set", "eth0", "up");
    }

    public Host host(int index) {
        return hosts.get(index);
    }

    /** Takes the host's link down, which cuts it off from the other hosts and from clients. */
    public void disconnect(int index) throws InterruptedException {
        ipOrFail("link", "set", hosts.get(index).link(), "down");
    }

    public void reconnect(int index) throws InterruptedException {
        ipOrFail("link", "set", hosts.get(index).link(), "up");
    }

    /** Drops all packets between this host and the other hosts. Clients on this machine still reach all of them. */
    public void partition(int index) throws InterruptedException {
        for (Host other : hosts) {
            if (other != hosts.get(index)) {
                ipOrFail(
                        "-n",
                        other.name(),
                        "neigh",
                        "replace",
                        hosts.get(index).address(),
                        "lladdr",
                        UNUSED_MAC,
                        "dev",
                        "eth0",
                        "nud",
                        "permanent");
                ipOrFail(
                        "-n",
                        hosts.get(index).name(),
                        "neigh",
                        "replace",
                        other.address(),
                        "lladdr",
                        UNUSED_MAC,
                        "dev",
                        "eth0",
                        "nud",
                        "permanent");
            }
        }
    }

    public void heal(int index) throws InterruptedException {
        for (Host other : hosts) {
            if (other != hosts.get(index)) {
                ipOrFail("-n", other.name(), "neigh", "del", hosts.get(index).address(), "dev", "eth0");
                ipOrFail("-n", hosts.get(index).name(), "neigh", "del", other.address(), "dev", "eth0");
            }
        }
    }

    private static void ipOrFail(String... arguments) throws InterruptedException {
        if (!ip(arguments)) {
            throw new IllegalStateException("ip " + String.join(" ", arguments) + " failed");
        }
    }

    private static boolean ip(String... arguments) throws InterruptedException {
        List<String> line = new ArrayList<>(List.of("ip"));
        line.addAll(Arrays.asList(arguments));
        try {
            Result result = Result.of(TIMEOUT, line, Map.of());
            if (result.exitCode() != 0) {
                System.out.println(String.join(" ", line) + ": " + result.output());
            }
            return result.exitCode() == 0;
        } catch (IOException e) {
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
