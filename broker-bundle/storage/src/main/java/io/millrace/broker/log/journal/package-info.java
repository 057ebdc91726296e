/**
 * The write-ahead log of a log directory, in which the records of many partitions become durable with one write.
 *
 * <p>{@link io.millrace.broker.log.journal.Journal} writes it, and {@link io.millrace.broker.log.journal.JournalReplay}
 * reads it after a crash. {@code FrameFormat} defines the bytes, and {@code JournalRotation} the life of the files.
 */
package io.millrace.broker.log.journal;
