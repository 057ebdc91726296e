package io.millrace.broker.log;

/**
 * A batch boundary in a log.
 *
 * @param position in the segment's file
 * @param offset the log's end offset if it ended here
 */
record LogPosition(Segment segment, int position, long offset) {}
