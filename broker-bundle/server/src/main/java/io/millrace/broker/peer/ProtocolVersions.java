package io.millrace.broker.peer;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * The versions of the peer protocol that a node speaks. Each side of a connection appends its range to its first
 * frame, and both use the highest common version. Releases that speak only version 1 send no range and ignore it.
 *
 * <p>Version 2 has this negotiation.
 */
record ProtocolVersions(short min, short max) {

    static final ProtocolVersions SUPPORTED = new ProtocolVersions((short) 1, (short) 2);
    private static final ProtocolVersions FIRST = new ProtocolVersions((short) 1, (short) 1);

    /** Returns the versions that this release supports, from {@code oldest} on. */
    static ProtocolVersions from(int oldest) {
        return new ProtocolVersions((short) Math.max(oldest, SUPPORTED.min), SUPPORTED.max);
    }

    /** @throws PeerRejectedException if the ranges do not overlap */
    short negotiate(ProtocolVersions other) throws PeerRejectedException {
        short common = (short) Math.min(max, other.max);
        if (common < Math.max(min, other.min)) {
            throw new PeerRejectedException(
                    "the nodes have no version of the peer protocol in common (" + other + " and "
                            + this + "); upgrade the older node."
                            + " A cluster rejects an earlier release once all its nodes have run a later one");
        }
        return common;
    }

    void write(DataOutputStream out) throws IOException {
        out.writeShort(min);
        out.writeShort(max);
    }

    /** @param rest the bytes after the version 1 fields of a frame */
    static ProtocolVersions read(DataInputStream rest) throws IOException {
        return rest.available() == 0 ? FIRST : new ProtocolVersions(rest.readShort(), rest.readShort());
    }

    @Override
    public String toString() {
        return min + " to " + max;
    }
}
