package io.millrace.broker.control;

/**
 * The timeouts of broker fencing, in milliseconds. Only durations on one machine are compared, never clocks.
 *
 * @param heartbeatInterval the time between a node's heartbeats
 * @param selfFenceTimeout a node fences itself this long after it sent its last acknowledged heartbeat
 * @param sessionTimeout the controller fences a node this long after it received the last heartbeat. Longer than
 *     {@code selfFenceTimeout}, so that a leader has stopped before another replaces it
 */
public record LeaseTimes(long heartbeatInterval, long selfFenceTimeout, long sessionTimeout) {

    public static final LeaseTimes DEFAULT = new LeaseTimes(400, 1_500, 2_000);

    /**
     * How long a node's tasks and roles outlive its lease. The node stops them, and the others reassign them, that much
     * later, so the margin between the two timeouts holds for them too.
     */
    public static final long WORK_GRACE_MS = 1_500;

    public LeaseTimes {
        if (heartbeatInterval < 1 || selfFenceTimeout <= heartbeatInterval || sessionTimeout <= selfFenceTimeout) {
            throw new IllegalArgumentException("invalid lease times: heartbeat interval " + heartbeatInterval
                    + " ms, self-fence timeout " + selfFenceTimeout + " ms, session timeout " + sessionTimeout
                    + " ms; each must be longer than the one before");
        }
    }
}
