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
final class Neighbourhood {

    private static final int CONNECT_MILLIS = 300;
    private static final int REFUSALS = 2;

    private final String machine;
    private final Consumer<String> dead;
    private final Set<String> seen = new HashSet<>();
    private final Map<String, Integer> refused = new HashMap<>();

    /**
     * @param machine this node's host name
     * @param onDead  called with the member id of each dead member
     */
    Neighbourhood(String machine, Consumer<String> dead) {
        this.machine = machine;
        this.dead = dead;
    }

    void look(List<Round.Peer> peers) {
        seen.retainAll(peers.stream().map(Round.Peer::member).toList());
        refused.keySet().retainAll(seen);
        for (Round.Peer peer : peers) {
            if (refuses(peer)) {
                if (seen.contains(peer.member()) && refused.merge(peer.member(), 1, Integer::sum) == REFUSALS) {
                    dead.accept(peer.member());
                }
            } else {
                refused.remove(peer.member());
            }
        }
    }

    private boolean refuses(Round.Peer peer) {
        int colon = peer.http().lastIndexOf(':');
        if (colon < 0) {
            return false;
        }
        try (Socket socket = new Socket()) {
            InetAddress host = InetAddress.getByName(peer.http().substring(0, colon));
            if (host.isLoopbackAddress() && !machine.equals(peer.machine())) {
                return false;
            }
            socket.connect(new InetSocketAddress(host, Integer.parseInt(peer.http().substring(colon + 1))), CONNECT_MILLIS);
            seen.add(peer.member());
            return false;
        } catch (ConnectException e) {
            return String.valueOf(e.getMessage()).contains("refused");
        } catch (IOException silent) {
            return false;
        }
    }
}
