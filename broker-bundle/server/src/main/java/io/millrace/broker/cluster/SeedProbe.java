package io.millrace.broker.cluster;

import io.millrace.broker.peer.Call;
import io.millrace.broker.peer.CallServer;
import io.millrace.broker.peer.PeerAuthenticator;
import io.millrace.broker.peer.PeerLinks;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Asks the nodes of a seed list for their state. Host names are resolved each time. */
final class SeedProbe {

    private static final long TIMEOUT_MILLIS = 10_000;

    private SeedProbe() {}

    /** Asks all seeds at once, and blocks until each has responded or failed. */
    static SortedMap<String, SeedState> round(List<String> seeds, PeerAuthenticator authenticator)
            throws InterruptedException {
        Map<String, CompletableFuture<SeedState>> pending = new TreeMap<>();
        for (String seed : seeds) {
            pending.put(
                    seed, CompletableFuture.supplyAsync(() -> ask(seed, authenticator), Thread::startVirtualThread));
        }
        SortedMap<String, SeedState> round = new TreeMap<>();
        for (Map.Entry<String, CompletableFuture<SeedState>> seed : pending.entrySet()) {
            try {
                round.put(seed.getKey(), seed.getValue().get());
            } catch (ExecutionException e) {
                round.put(seed.getKey(), unreachable(seed.getKey(), e.getCause()));
            }
        }
        return round;
    }

    private static SeedState ask(String seed, PeerAuthenticator authenticator) {
        String peer = ClusterJoin.peerAddress(seed, authenticator);
        try (PeerLinks links = new PeerLinks(() -> ClusterJoin.ANONYMOUS_HELLO, authenticator)) {
            return SeedState.read(links.request(peer, Call.SEED_STATE, new byte[0], TIMEOUT_MILLIS)
                    .get());
        } catch (ExecutionException e) {
            if (CallServer.UNKNOWN_CALL.equals(e.getCause().getMessage())) {
                // A node of an earlier release responds only if it has data.
                return new SeedState.Joinable("", peer, false);
            }
            String reason = unreachable(seed, e.getCause()).reason();
            return new SeedState.Unreachable(
                    peer.equals(seed) ? reason : "at the peer address " + peer + ": " + reason);
        } catch (IOException e) {
            return unreachable(seed, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return unreachable(seed, e);
        }
    }

    private static SeedState.Unreachable unreachable(String seed, Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnknownHostException) {
                return new SeedState.Unreachable("the host name does not resolve");
            }
            if (cause instanceof ConnectException
                    || cause instanceof NoRouteToHostException
                    || cause instanceof SocketTimeoutException) {
                return new SeedState.Unreachable(String.valueOf(cause.getMessage()));
            }
        }
        String message = failure.getMessage() == null ? failure.toString() : failure.getMessage();
        return new SeedState.Unreachable(message.replace("cannot join " + seed + ": ", ""));
    }
}
