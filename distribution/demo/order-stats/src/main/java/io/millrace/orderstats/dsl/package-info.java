/**
 * The demo's job in the {@code io.millrace.streams} DSL. It runs only in demo directories that an earlier release
 * created, because the Kafka Streams version cannot read its state. New jobs should follow
 * {@link io.millrace.orderstats.OrderStats}.
 */
package io.millrace.orderstats.dsl;
