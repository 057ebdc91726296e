package io.millrace.streams.job;

import java.util.List;

/** What a job is doing. */
enum JobState {
    /** Something is missing that others bring: its plugin, the broker, its input topics. */
    WAITING,
    /** Other nodes of the cluster do it. */
    ELSEWHERE,
    STARTING,
    /** Reads its state from the changelogs. */
    RESTORING,
    RUNNING,
    /** Failed, and will be started again in a moment. */
    RESTARTING,
    /** Failed too often; a restart by hand or a new version of its plugin starts it again. */
    FAILED,
    STOPPED;

    /** What is to be told of a job whose parts are in several states. */
    static final List<JobState> WORST_FIRST = List.of(FAILED, RESTARTING, WAITING, STARTING, RESTORING, RUNNING, STOPPED, ELSEWHERE);
}
