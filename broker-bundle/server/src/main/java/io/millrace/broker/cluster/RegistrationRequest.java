package io.millrace.broker.cluster;

import io.millrace.broker.control.Registration;
import io.millrace.broker.control.Registration.LogCondition;
import io.millrace.broker.metadata.MetadataCodec;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.quorum.Member;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * The broker registration that a node sends to the controller after it starts.
 *
 * @param member the node's member of the metadata quorum
 */
record RegistrationRequest(Registration registration, Member member) {

    byte[] bytes() {
        byte[] address = member.address().getBytes(StandardCharsets.UTF_8);
        // The controller assigns the broker epoch.
        byte[] node = MetadataCodec.encode(
                registration.previousEpoch(),
                List.of(
                        new MetadataRecord.NodeRegistered(
                                registration.node(),
                                0,
                                registration.incarnation(),
                                registration.addresses(),
                                registration.rack(),
                                registration.logDirs(),
                                registration.features()),
                        StorageReportCodec.record(registration)));
        // A controller that does not know the storage report reads only this value and the first record.
        LogCondition logCondition =
                registration.storage().lost().isEmpty() ? registration.logCondition() : LogCondition.DAMAGED;
        return ByteBuffer.allocate(1 + 2 * Long.BYTES + Integer.BYTES + address.length + node.length)
                .put((byte) logCondition.ordinal())
                .putLong(member.id().getMostSignificantBits())
                .putLong(member.id().getLeastSignificantBits())
                .putInt(address.length)
                .put(address)
                .put(node)
                .array();
    }

    static RegistrationRequest read(ByteBuffer bytes) {
        LogCondition logCondition = LogCondition.values()[bytes.get()];
        Uuid id = new Uuid(bytes.getLong(), bytes.getLong());
        byte[] address = new byte[bytes.getInt()];
        bytes.get(address);
        byte[] rest = new byte[bytes.remaining()];
        bytes.get(rest);
        List<MetadataRecord> records = MetadataCodec.records(rest);
        MetadataRecord.NodeRegistered node = (MetadataRecord.NodeRegistered) records.getFirst();
        Registration registration = new Registration(
                node.id(),
                node.incarnation(),
                node.addresses(),
                node.rack(),
                node.logDirs(),
                node.features(),
                MetadataCodec.version(rest),
                logCondition);
        return new RegistrationRequest(
                StorageReportCodec.with(registration, records),
                new Member(node.id(), id, new String(address, StandardCharsets.UTF_8), false));
    }
}
