package io.millrace.broker.cluster;

import io.millrace.broker.control.ReplicaLogInfo;
import io.millrace.broker.control.ReplicaLogInfo.Epoch;
import io.millrace.broker.replica.PartitionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The request and the response of {@link io.millrace.broker.peer.Call#LOG_INFO}. */
final class LogInfoCodec {

    private static final int LOG_BYTES = PartitionId.BYTES + 2 * Integer.BYTES + 2 * Long.BYTES + 2;
    private static final int EPOCH_BYTES = Integer.BYTES + Long.BYTES;

    private LogInfoCodec() {}

    static byte[] request(List<PartitionId> partitions) {
        ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + partitions.size() * PartitionId.BYTES);
        bytes.putInt(partitions.size());
        partitions.forEach(partition -> partition.write(bytes));
        return bytes.array();
    }

    static List<PartitionId> readRequest(ByteBuffer bytes) {
        List<PartitionId> partitions = new ArrayList<>();
        for (int remaining = bytes.getInt(); remaining > 0; remaining--) {
            partitions.add(PartitionId.read(bytes));
        }
        return partitions;
    }

    static byte[] response(Map<PartitionId, ReplicaLogInfo> logs) {
        int size = logs.values().stream()
                .mapToInt(log -> LOG_BYTES + log.epochs().size() * EPOCH_BYTES)
                .sum();
        ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + size).putInt(logs.size());
        logs.forEach((partition, log) -> {
            partition.write(bytes);
            bytes.putInt(log.leaderEpoch()).putLong(log.endOffset()).putLong(log.highWatermark());
            bytes.putInt(log.epochs().size());
            log.epochs().forEach(epoch -> bytes.putInt(epoch.epoch()).putLong(epoch.startOffset()));
            bytes.put((byte) (log.damaged() ? 1 : 0)).put((byte) (log.writeCaching() ? 1 : 0));
        });
        return bytes.array();
    }

    static Map<PartitionId, ReplicaLogInfo> readResponse(ByteBuffer bytes) {
        Map<PartitionId, ReplicaLogInfo> logs = new HashMap<>();
        for (int remaining = bytes.getInt(); remaining > 0; remaining--) {
            logs.put(
                    PartitionId.read(bytes),
                    new ReplicaLogInfo(
                            bytes.getInt(),
                            bytes.getLong(),
                            bytes.getLong(),
                            epochs(bytes),
                            bytes.get() != 0,
                            bytes.get() != 0));
        }
        return logs;
    }

    private static List<Epoch> epochs(ByteBuffer bytes) {
        List<Epoch> epochs = new ArrayList<>();
        for (int remaining = bytes.getInt(); remaining > 0; remaining--) {
            epochs.add(new Epoch(bytes.getInt(), bytes.getLong()));
        }
        return epochs;
    }
}
