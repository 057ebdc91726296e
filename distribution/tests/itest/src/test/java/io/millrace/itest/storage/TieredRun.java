package io.millrace.itest.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.FaultyS3;
import io.millrace.itest.support.FaultyS3.Fault;
import io.millrace.itest.support.S3Server;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;

/** Applies {@link TieredWorkload}s to three nodes and MinIO. Each phase has a fault of the nodes and one of the store. */
final class TieredRun implements AutoCloseable {

    private static final int STEPS_PER_PHASE = 40;

    private interface WorkloadAction {
        void run(TieredWorkload workload) throws Exception;
    }

    private final Random random;
    private final FaultyS3 store;
    private final DisturbedNodes nodes;
    private final List<TieredWorkload> workloads;
    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();

    TieredRun(Path directory, S3Server server, List<Long> seeds) throws Exception {
        this.random = new Random(new SplittableRandom(~seeds.getFirst()).nextLong());
        this.store = new FaultyS3(server);
        List<String> options = new ArrayList<>(S3Server.nodeOptions(store.port(), "differential"));
        // The workloads write their own markers.
        options.addAll(List.of("--set", "transaction.partition.verification.enable=false"));
        this.nodes = new DisturbedNodes(directory, 3, seeds.getFirst(), options, true);
        this.workloads = seeds.stream()
                .map(seed -> new TieredWorkload(seed, nodes.ports()))
                .toList();
    }

    void run() throws Exception {
        nodes.start();
        try (Admin admin = WorkloadClients.admin(nodes.bootstrap())) {
            // One request for all would time out on a slow machine, and its retry would find the topics.
            for (TieredWorkload workload : workloads) {
                admin.createTopics(workload.topics()).all().get();
            }
        }
        forEach(TieredWorkload::awaitTiered);
        List<DifferentialRun.Action> nodeFaults =
                new ArrayList<>(List.of(nodes::killOne, nodes::moveReplicas, nodes::moveLogs, nodes::changeLeaders));
        List<Fault> storeFaults = new ArrayList<>(List.of(Fault.AWAY, Fault.ERROR, Fault.LOST_RESPONSE, Fault.LATE));
        Collections.shuffle(nodeFaults, random);
        Collections.shuffle(storeFaults, random);
        for (int phase = 0; phase < nodeFaults.size(); phase++) {
            Random requests = new Random(random.nextLong());
            store.set(storeFaults.get(phase), _ -> requests.nextInt(4) == 0);
            during(nodeFaults.get(phase), workload -> {
                workload.write(STEPS_PER_PHASE, true);
                workload.compare();
            });
            store.deliverLate();
        }
        outage();
        forEach(TieredWorkload::awaitTiered);
        // So that one of the leaders has had little more than what the store told it.
        nodes.moveReplicas();
        nodes.withEachLeader(() -> forEach(TieredWorkload::compare));
        assertThat(workloads).allMatch(workload -> workload.readFromStore() > 0, "has read from the store");
        assertThat(workloads).anyMatch(workload -> workload.retriesFromStore() > 0, "has repeated a remote batch");
        assertThat(store.requests()).anyMatch(request -> request.startsWith("GET ") && request.endsWith(".log"));
        System.out.printf(
                "seeds %d to %d: equal; %d records read from the store, %d duplicates of remote batches detected%n",
                workloads.getFirst().seed,
                workloads.getLast().seed,
                workloads.stream().mapToLong(TieredWorkload::readFromStore).sum(),
                workloads.stream().mapToLong(TieredWorkload::retriesFromStore).sum());
    }

    /** Writes go on while the store hangs and a former leader's requests are under way. */
    private void outage() throws Exception {
        store.set(Fault.SLOW);
        forEach(workload -> workload.write(STEPS_PER_PHASE / 2, false));
        during(nodes::changeLeaders, workload -> workload.write(STEPS_PER_PHASE / 2, false));
        during(() -> store.set(Fault.NONE), TieredWorkload::compare);
    }

    private void during(DifferentialRun.Action fault, WorkloadAction action) throws Exception {
        Future<?> done = executor.submit(() -> {
            fault.run();
            return null;
        });
        forEach(action);
        done.get();
    }

    private void forEach(WorkloadAction action) throws Exception {
        List<Future<Object>> results = new ArrayList<>();
        for (TieredWorkload workload : workloads) {
            results.add(executor.submit(() -> {
                action.run(workload);
                return workload;
            }));
        }
        for (int i = 0; i < results.size(); i++) {
            try {
                results.get(i).get();
            } catch (ExecutionException e) {
                throw new AssertionError("seed " + workloads.get(i).seed + ": " + e.getCause(), e.getCause());
            }
        }
    }

    @Override
    public void close() throws Exception {
        executor.shutdownNow();
        // A fault may still be starting a node.
        executor.close();
        workloads.forEach(TieredWorkload::close);
        nodes.close();
        store.close();
    }
}
