/** Serves share groups (KIP-932) on the leaders of their partitions: sessions, fetches, acknowledgements, dead letters. */
package io.millrace.broker.share;
