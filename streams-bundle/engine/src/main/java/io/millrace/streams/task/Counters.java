package io.millrace.streams.task;

/** What a task has seen since it started. Owned by the task's thread. */
final class Counters {

    /** Records taken from inputs. */
    long processed;
    /** Windows that did not get a record because their grace was over. */
    long late;
    /** Records dropped for a null key, a null value or a negative timestamp, where an operator needs one. */
    long dropped;
}
