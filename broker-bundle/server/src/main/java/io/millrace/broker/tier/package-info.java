/**
 * Tiered storage (KIP-405): a partition's leader copies closed segments to an object store, records them in the
 * partition's {@link io.millrace.broker.tier.Manifest}, and then deletes them locally.
 */
package io.millrace.broker.tier;
