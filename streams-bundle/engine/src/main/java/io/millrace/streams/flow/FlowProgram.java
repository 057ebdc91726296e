package io.millrace.streams.flow;

import io.millrace.api.job.Program;
import java.util.Optional;

/** A program of another engine's kind that the platform's own may run as well. */
public interface FlowProgram extends Program {

    /** What users call the platform's own engine. */
    String ENGINE = "millrace";

    /** Empty if it has to run where it was written for. */
    Optional<Flow> flow();

    /** As above, for one of several flows of the program that this process has side by side. @param number tells them apart */
    default Flow flow(int number) {
        return flow().orElseThrow();
    }
}
