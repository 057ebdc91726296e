package io.millrace.broker.control;

/**
 * The timeouts of broker fencing, in milliseconds. Only durations on one machine are compared, never clocks.
 *
 * @param heartbeatInterval the time between a node's heartbeats
 * @param selfFenceTimeout a node fences itself this long after it sent its last acknowledged heartbeat
 * @param sessionTimeout the controller fences a node this long after it received the last heartbeat. Longer than
 *     {@code selfFenceTimeout}, so that a leader has stopped before another replaces it
 */
public record LeaseTimes(long heartbeat, long own, long granted) {

    public static final LeaseTimes STANDARD = new LeaseTimes(400, 1_500, 2_000);

    public LeaseTimes {
        if (heartbeat < 1 || own <= heartbeat || granted <= own) {
            throw new IllegalArgumentException("invalid lease times: heartbeat interval " + heartbeat + " ms, self-fence timeout " + own + " ms, session timeout " + granted
                    + " ms; each must be longer than the one before");
        }
    }
}
