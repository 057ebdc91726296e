package io.millrace.kernel.http;

import io.millrace.api.cluster.Cluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Authenticates requests between the nodes of a group that share no user database. Each process has a random token
 * and publishes only its hash in the cluster's shared values, so reading those values grants nothing. Thread-safe.
 */
final class NodeTokens {

    static final String HEADER = "Millrace-Node-Token";

    private static final String KIND = "http-token";
    private static final long PROPAGATION_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final String token = random();

    static String random() {
        byte[] bytes = new byte[32];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** Returns this node's token, after publishing its hash if necessary. */
    String localToken(Cluster cluster, int self) throws IOException {
        String name = Integer.toString(self);
        byte[] hash = hash(token);
        if (!Arrays.equals(hash, cluster.values(KIND).get(name))) {
            try {
                cluster.put(KIND, name, hash);
            } catch (RuntimeException e) {
                throw new IOException("this node cannot publish its token to the others: " + e.getMessage(), e);
            }
        }
        return token;
    }

    /** Waits briefly for an unknown token, because a request can arrive before the hash that was published for it. */
    static boolean isKnown(Cluster cluster, String token) throws InterruptedException {
        byte[] hash = hash(token);
        Semaphore changes = new Semaphore(0);
        long deadline = System.nanoTime() + PROPAGATION_NANOS;
        try (var _ = cluster.onChange(changes::release)) {
            while (cluster.values(KIND).values().stream().noneMatch(known -> MessageDigest.isEqual(known, hash))) {
                if (!changes.tryAcquire(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    return false;
                }
            }
            return true;
        }
    }

    private static byte[] hash(String token) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
