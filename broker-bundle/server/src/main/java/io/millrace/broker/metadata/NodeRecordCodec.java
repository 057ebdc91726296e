package io.millrace.broker.metadata;

import io.millrace.broker.metadata.NodeImage.Address;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/** Encodes and decodes a node's registration record. */
final class NodeRecordCodec {

    private NodeRecordCodec() {}

    static void write(DataOutputStream out, MetadataRecord.NodeRegistered node) throws IOException {
        out.writeInt(node.id());
        out.writeLong(node.epoch());
        RecordCodec.id(out, node.incarnation());
        out.writeInt(node.addresses().size());
        for (Address address : node.addresses()) {
            out.writeUTF(address.listener());
            out.writeUTF(address.host());
            out.writeInt(address.port());
        }
        out.writeBoolean(node.rack() != null);
        if (node.rack() != null) {
            out.writeUTF(node.rack());
        }
        out.writeInt(node.logDirs().size());
        for (Uuid dir : node.logDirs()) {
            RecordCodec.id(out, dir);
        }
        out.writeInt(node.features().size());
        for (Map.Entry<String, Short> feature : new TreeMap<>(node.features()).entrySet()) {
            out.writeUTF(feature.getKey());
            out.writeShort(feature.getValue());
        }
    }

    static MetadataRecord.NodeRegistered read(DataInputStream in) throws IOException {
        int id = in.readInt();
        long epoch = in.readLong();
        Uuid incarnation = RecordCodec.id(in);
        List<Address> addresses = new ArrayList<>();
        for (int remaining = in.readInt(); remaining > 0; remaining--) {
            addresses.add(new Address(in.readUTF(), in.readUTF(), in.readInt()));
        }
        String rack = in.readBoolean() ? in.readUTF() : null;
        List<Uuid> logDirs = new ArrayList<>();
        for (int remaining = in.readInt(); remaining > 0; remaining--) {
            logDirs.add(RecordCodec.id(in));
        }
        Map<String, Short> features = new TreeMap<>();
        for (int remaining = in.readInt(); remaining > 0; remaining--) {
            features.put(in.readUTF(), in.readShort());
        }
        return new MetadataRecord.NodeRegistered(id, epoch, incarnation, addresses, rack, logDirs, features);
    }
}
