/** Decides which records of a partition a share group's members receive (KIP-932). No threads, clocks or files. */
package io.millrace.broker.share.queue;
