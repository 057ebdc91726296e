/**
 * What a job's state stands on, kept beside it for as long as it is there: how far each input was read, which topics those were, and the state's
 * shape. Decides from that whether, and where, a job can go on. No threads, clocks or sockets here.
 */
package io.millrace.streams.checkpoint;
