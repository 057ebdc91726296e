package io.millrace.broker.cluster;

import io.millrace.broker.control.Registration;
import io.millrace.broker.control.Registration.LogCondition;
import io.millrace.broker.control.StorageReport;
import io.millrace.broker.metadata.MetadataRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** Encodes a {@link StorageReport} in a registration request, as a record that any release can skip. Never stored. */
final class StorageReportCodec {

    private static final String KIND = "storage-report";

    private StorageReportCodec() {}

    static MetadataRecord record(Registration registration) {
        StorageReport report = registration.storage();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(registration.logCondition().ordinal());
            out.writeInt(report.incarnations().size());
            for (Uuid incarnation : report.incarnations()) {
                out.writeLong(incarnation.getMostSignificantBits());
                out.writeLong(incarnation.getLeastSignificantBits());
            }
            write(out, report.present());
            write(out, report.lost());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new MetadataRecord.ValueSet(KIND, "", bytes.toByteArray());
    }

    /** Returns the registration with the storage report from these records, if they contain one. */
    static Registration with(Registration base, List<MetadataRecord> records) {
        for (MetadataRecord record : records) {
            if (record instanceof MetadataRecord.ValueSet value && value.kind().equals(KIND)) {
                return read(base, new DataInputStream(new ByteArrayInputStream(value.value())));
            }
        }
        return base;
    }

    private static Registration read(Registration base, DataInputStream in) {
        try {
            LogCondition logCondition = LogCondition.values()[in.readByte()];
            Set<Uuid> incarnations = new HashSet<>();
            for (int remaining = in.readInt(); remaining > 0; remaining--) {
                incarnations.add(new Uuid(in.readLong(), in.readLong()));
            }
            StorageReport report = new StorageReport(incarnations, partitions(in), partitions(in));
            return new Registration(
                    base.node(),
                    base.incarnation(),
                    base.addresses(),
                    base.rack(),
                    base.logDirs(),
                    base.features(),
                    base.previousEpoch(),
                    logCondition,
                    report);
        } catch (IOException e) {
            throw new UncheckedIOException("the storage report of node " + base.node() + " is truncated", e);
        }
    }

    private static void write(DataOutputStream out, Set<TopicPartition> partitions) throws IOException {
        out.writeInt(partitions.size());
        for (TopicPartition partition : partitions) {
            out.writeUTF(partition.topic());
            out.writeInt(partition.partition());
        }
    }

    private static Set<TopicPartition> partitions(DataInputStream in) throws IOException {
        Set<TopicPartition> partitions = new HashSet<>();
        for (int remaining = in.readInt(); remaining > 0; remaining--) {
            partitions.add(new TopicPartition(in.readUTF(), in.readInt()));
        }
        return partitions;
    }
}
