package io.millrace.hosted.process;

import java.time.Duration;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.SlidingWindows;
import org.apache.kafka.streams.kstream.TimeWindows;

/** The window definitions that Kafka 4.0 removed, with their meaning in Kafka 3, for programs built against them. */
public final class RemovedMethods {

    private RemovedMethods() {}

    /** Windows used to accept records for 24 hours after their start. */
    private static Duration defaultGrace(Duration size) {
        Duration rest = Duration.ofDays(1).minus(size);
        return rest.isNegative() ? Duration.ZERO : rest;
    }

    @Replaces(TimeWindows.class)
    public static TimeWindows of(Duration size) {
        return TimeWindows.ofSizeAndGrace(size, defaultGrace(size));
    }

    @Replaces(value = TimeWindows.class, instance = true)
    public static TimeWindows grace(TimeWindows windows, Duration grace) {
        return TimeWindows.ofSizeAndGrace(Duration.ofMillis(windows.sizeMs), grace)
                .advanceBy(Duration.ofMillis(windows.advanceMs));
    }

    @Replaces(SessionWindows.class)
    public static SessionWindows with(Duration gap) {
        return SessionWindows.ofInactivityGapAndGrace(gap, defaultGrace(gap));
    }

    @Replaces(value = SessionWindows.class, instance = true)
    public static SessionWindows grace(SessionWindows windows, Duration grace) {
        return SessionWindows.ofInactivityGapAndGrace(Duration.ofMillis(windows.inactivityGap()), grace);
    }

    @Replaces(SlidingWindows.class)
    public static SlidingWindows withTimeDifferenceAndGrace(Duration difference, Duration grace) {
        return SlidingWindows.ofTimeDifferenceAndGrace(difference, grace);
    }
}
