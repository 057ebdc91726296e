package io.millrace.broker.peer;

/** What one node asks of another one, each with bytes of its own. The numbers are part of the protocol. */
public enum Call {
    /** A message of the quorum; nobody waits for an answer. */
    QUORUM(0),
    /** Who is in the cluster: before a node joins it. */
    INTRODUCE(1),
    /** A node has started and wants a registration. Asked of the controller, as what follows. */
    REGISTER(2),
    /** A node is there, and wants its lease renewed. */
    HEARTBEAT(3),
    /** A node stops in order, and wants others to lead what it leads. */
    LEAVE(4),
    /** Where clients in the process of the node that is asked reach a certain node. */
    LEAD(5),
    /** Who is at an address where a node is looked for, of whatever cluster. */
    GREET(8),
    /** Whether the node hears who asks. */
    ALIVE(6),
    /** Where the node's logs of some offline partitions end. Asked from metadata version 1 on. */
    LOG_INFO(7);

    private static final Call[] ALL = values();
    private final byte number;

    Call(int number) {
        this.number = (byte) number;
    }

    byte number() {
        return number;
    }

    /** @return null if a later release knows it */
    static Call of(byte number) {
        for (Call call : ALL) {
            if (call.number == number) {
                return call;
            }
        }
        return null;
    }
}
