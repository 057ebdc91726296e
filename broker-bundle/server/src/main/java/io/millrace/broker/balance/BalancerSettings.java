package io.millrace.broker.balance;

/**
 * The {@code balancer.*} settings that the controller applies.
 *
 * @param enabled whether balancing starts without a request
 * @param delayMs how long the set of live nodes must be unchanged before balancing starts
 * @param healAfterMs how long a node must be offline before its replicas are rebuilt elsewhere; negative for never
 */
public record BalancerSettings(boolean enabled, long delayMs, long healAfterMs) {}
