package io.millrace.broker.peer;

/** The request types of the peer protocol, each with its own payload. The numbers are part of the protocol. */
public enum Call {
    /** A Raft message; it has no response. */
    QUORUM(0),
    /** Asks for the cluster's identity and members, before a node joins. */
    JOIN(1),
    /** Broker registration. Sent to the controller, like the next two. */
    REGISTER(2),
    /** A broker heartbeat, which renews the node's lease. */
    HEARTBEAT(3),
    /** Asks the controller to move the node's leaderships before it stops. */
    CONTROLLED_SHUTDOWN(4),
    /** Asks for the local port at which the receiver's in-process clients reach a given node. */
    LOCAL_PORT(5),
    /** Asks which node, of any cluster, is at the address of a missing node. */
    DISCOVER(8),
    /** Asks a node of the seed list whether it is empty or belongs to a cluster. */
    SEED_STATE(20),
    /** A keep-alive probe. */
    PING(6),
    /** Asks where the node's logs of some offline partitions end. Sent from metadata version 1 on. */
    LOG_INFO(7),
    /** Asks for the size of the node's logs and its free space. Sent from metadata version 3 on. */
    DISK_USAGE(21),
    /** Asks for the replicas, moves and decommissions that the node sees making no progress. */
    STALLS(22);

    private static final Call[] ALL = values();
    private final byte number;

    Call(int number) {
        this.number = (byte) number;
    }

    byte number() {
        return number;
    }

    /** Returns null for a number that only a later release knows. */
    static Call of(byte number) {
        for (Call call : ALL) {
            if (call.number == number) {
                return call;
            }
        }
        return null;
    }
}
