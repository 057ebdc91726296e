package io.millrace.broker.control;

/**
 * How long nodes may be silent, in milliseconds. Only durations on one machine are compared, never clocks.
 *
 * @param heartbeat from one heartbeat of a node to the next
 * @param own       a node fences itself so long after it sent the last heartbeat that was answered
 * @param granted   the controller fences a node so long after it heard the last one: more than {@code own}, so that a node is silent before another
 *                  one takes its place
 */
public record LeaseTimes(long heartbeat, long own, long granted) {

    public static final LeaseTimes STANDARD = new LeaseTimes(400, 1_500, 2_000);

    public LeaseTimes {
        if (heartbeat < 1 || own <= heartbeat || granted <= own) {
            throw new IllegalArgumentException("a heartbeat every " + heartbeat + " ms, a lease of " + own + " ms and its end after " + granted
                    + " ms: each must be longer than the one before");
        }
    }
}
