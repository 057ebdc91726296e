package io.millrace.console.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.caller.Json;
import io.millrace.caller.KafkaClients;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.Set;

/** The headline metrics of this node. */
final class NodeMetrics {

    private static final String TOPICS = "kafka_server_brokertopicmetrics_";
    private static final String RECORDS_IN = TOPICS + "messagesin_total";
    private static final String BYTES_IN = TOPICS + "bytesin_total";
    private static final String BYTES_OUT = TOPICS + "bytesout_total";

    private final KafkaClients clients;
    private final Traffic traffic;
    private final Disks disks;

    NodeMetrics(KafkaClients clients, Traffic traffic, Disks disks) {
        this.clients = clients;
        this.traffic = traffic;
        this.disks = disks;
    }

    ObjectNode snapshot() throws InterruptedException {
        var totals = traffic.totals(Set.of(RECORDS_IN, BYTES_IN, BYTES_OUT));
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        ObjectNode response = Json.object()
                .put("now_ms", System.currentTimeMillis())
                .put("node", clients.broker().nodeId())
                .put("external", clients.broker().isForeign())
                .put("records_in", totals.getOrDefault(RECORDS_IN, 0L))
                .put("bytes_in", totals.getOrDefault(BYTES_IN, 0L))
                .put("bytes_out", totals.getOrDefault(BYTES_OUT, 0L))
                .put("heap_used", heap.getUsed())
                .put("heap_max", heap.getMax())
                .put("processors", Runtime.getRuntime().availableProcessors())
                .put(
                        "cpu_ms",
                        ProcessHandle.current()
                                .info()
                                .totalCpuDuration()
                                .map(time -> time.toMillis())
                                .orElse(0L));
        disks.write(response.putArray("disks"));
        return response;
    }
}
