package io.millrace.broker.share.queue;

/** What a member says about consecutive offsets; {@code last} is inclusive. */
public record Acknowledgement(long first, long last, Type type) {

    /** In the order of their ids in the protocol. */
    public enum Type {
        /** There is no record at the offset. */
        GAP,
        ACCEPT,
        RELEASE,
        REJECT,
        RENEW
    }
}
