package io.millrace.broker.replica.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** Drops the product's log events on the threads of a simulation, which has hundreds of recoveries and compactions. */
public final class QuietLogging extends TurboFilter {

    private static final ThreadLocal<Boolean> IS_QUIET = new InheritableThreadLocal<>();

    static {
        // While another thread initializes logging under this lock, the factory is a substitute.
        synchronized (LoggerFactory.class) {
            ((LoggerContext) LoggerFactory.getILoggerFactory()).addTurboFilter(new QuietLogging());
        }
    }

    public static void run(Runnable simulation) {
        IS_QUIET.set(true);
        try {
            simulation.run();
        } finally {
            IS_QUIET.remove();
        }
    }

    @Override
    public FilterReply decide(
            Marker marker, Logger logger, Level level, String format, Object[] values, Throwable cause) {
        return IS_QUIET.get() == null ? FilterReply.NEUTRAL : FilterReply.DENY;
    }
}
