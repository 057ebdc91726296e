package io.millrace.remote.group;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Detects members whose process has exited: a REST port that accepted connections now refuses them. The broker would
 * notice only at the session timeout, after at least six seconds. A member that does not respond at all may still be
 * alive and is left to the session timeout.
 */
final class FailureDetector {

    private static final int CONNECT_TIMEOUT_MS = 300;
    private static final int REFUSAL_THRESHOLD = 2;

    private final String machine;
    private final Consumer<String> onDead;
    private final Set<String> everConnected = new HashSet<>();
    private final Map<String, Integer> refusalCounts = new HashMap<>();

    /**
     * @param machine this node's host name
     * @param onDead  called with the member id of each dead member
     */
    FailureDetector(String machine, Consumer<String> onDead) {
        this.machine = machine;
        this.onDead = onDead;
    }

    void probe(List<Assignment.Peer> peers) {
        everConnected.retainAll(peers.stream().map(Assignment.Peer::member).toList());
        refusalCounts.keySet().retainAll(everConnected);
        for (Assignment.Peer peer : peers) {
            if (refusesConnection(peer)) {
                if (everConnected.contains(peer.member())
                        && refusalCounts.merge(peer.member(), 1, Integer::sum) == REFUSAL_THRESHOLD) {
                    onDead.accept(peer.member());
                }
            } else {
                refusalCounts.remove(peer.member());
            }
        }
    }

    private boolean refusesConnection(Assignment.Peer peer) {
        int colon = peer.http().lastIndexOf(':');
        if (colon < 0) {
            return false;
        }
        try (Socket socket = new Socket()) {
            InetAddress host = InetAddress.getByName(peer.http().substring(0, colon));
            if (host.isLoopbackAddress() && !machine.equals(peer.machine())) {
                return false;
            }
            socket.connect(
                    new InetSocketAddress(host, Integer.parseInt(peer.http().substring(colon + 1))),
                    CONNECT_TIMEOUT_MS);
            everConnected.add(peer.member());
            return false;
        } catch (ConnectException e) {
            return String.valueOf(e.getMessage()).contains("refused");
        } catch (IOException e) {
            return false;
        }
    }
}
