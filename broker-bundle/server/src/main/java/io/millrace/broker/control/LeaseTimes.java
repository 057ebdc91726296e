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

    public LeaseTimes {
        if (heartbeatInterval < 1 || selfFenceTimeout <= heartbeatInterval || sessionTimeout <= selfFenceTimeout) {
            throw new IllegalArgumentException("invalid lease times: heartbeat interval " + heartbeatInterval
                    + " ms, self-fence timeout " + selfFenceTimeout + " ms, session timeout " + sessionTimeout
                    + " ms; each must be longer than the one before");
        }
    }
}
