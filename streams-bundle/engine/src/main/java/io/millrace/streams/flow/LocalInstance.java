package io.millrace.streams.flow;

import io.millrace.api.job.ProgramLife;
import java.util.List;
import java.util.Optional;

/** The part of a program that runs on this node. Thread-safe. */
public interface LocalInstance {

    /** Returns the tasks on Millrace's engine that have restored their state. */
    List<RunningTask> runningTasks();

    /** Returns the current attempt of a program that runs on its own engine. */
    Optional<ProgramLife> life();
}
