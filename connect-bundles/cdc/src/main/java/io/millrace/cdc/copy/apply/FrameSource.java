package io.millrace.cdc.copy.apply;

import io.millrace.cdc.copy.log.Frame;

/** The copy's topic. For one thread. */
public interface FrameSource {

    /** @return null if no frame arrived within a short wait */
    Frame next();

    /** Whether {@link #next} has records at hand. */
    boolean hasBuffered();

    /** The offset after the last frame that was returned. */
    long offset();

    void seek(long offset);
}
