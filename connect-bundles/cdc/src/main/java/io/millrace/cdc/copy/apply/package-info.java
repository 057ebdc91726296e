/**
 * Keeps the target equal to the source: snapshots, changes from the topic, schema changes, verification and cutover.
 *
 * <p>Every table has a mark, a position in the source's log, which is stored in the target in the same transaction as its rows. A change before the mark is
 * skipped. A snapshot sets the mark to its own position; the topic is then read again from where it was when the snapshot began. Whatever cannot be
 * followed change by change leads to a new snapshot of that table.
 */
package io.millrace.cdc.copy.apply;
