package io.millrace.streams.job;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.http.HttpError;
import io.millrace.streams.flow.BuiltInJobs;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jobs created through the REST API. Each is saved in a file so that it survives a restart. In a cluster, the jobs
 * are also replicated to all nodes through the cluster metadata. A job defined in the node's own {@code etc} directory
 * takes precedence over a replicated job of the same name. Thread-safe.
 */
final class RestJobRegistry implements BuiltInJobs {

    private static final Logger LOG = LoggerFactory.getLogger(RestJobRegistry.class);
    private static final String KIND = "job";

    /** The kind of metadata value, by node id, with which a node says which kinds of job it can run. */
    private static final String MAIN_SUPPORT = "job-main-support";

    private static final byte MAIN_LEVEL = 1;
    private static final byte BUILT_IN_LEVEL = 2;
    private static final byte EPOCH_LEVEL = 3;
    private static final byte INDEX_LEVEL = 4;
    private static final byte ENV_LEVEL = 5;

    private final Jobs jobs;
    private final JobFiles files;
    /** Null while no broker is available. */
    private Cluster cluster;

    private IntSupplier nodeId = () -> -1;

    RestJobRegistry(Jobs jobs, JobFiles files) {
        this.jobs = jobs;
        this.files = files;
    }

    /** @param newCluster null if the broker has stopped */
    synchronized void setCluster(Cluster newCluster) {
        cluster = newCluster;
    }

    /** @param newNodeId returns a negative number while the node is not in a cluster */
    synchronized void setNodeId(IntSupplier newNodeId) {
        nodeId = newNodeId;
    }

    /**
     * Creates a job. It is durable when this method returns.
     *
     * @return false if a job of that name already exists; that job is left unchanged
     */
    synchronized boolean create(JobSpec spec) throws IOException {
        if (jobs.get(spec.name()).isPresent() || clusterJobs().containsKey(spec.name())) {
            return false;
        }
        if (spec.main().isPresent()) {
            requireSupport(MAIN_LEVEL, "a job with a main()");
        }
        if (spec.main().filter(main -> !main.env().isEmpty()).isPresent()) {
            requireSupport(ENV_LEVEL, "a job with environment variables");
        }
        if (spec.isBuiltIn()) {
            requireSupport(BUILT_IN_LEVEL, "a job of the kind " + spec.job());
        }
        jobs.add(spec, false);
        try {
            publish(spec.name(), spec.toJson());
            files.save(spec);
            return true;
        } catch (IOException | RuntimeException e) {
            // Otherwise the job would run until the next restart, although the caller received an error.
            jobs.remove(spec.name());
            throw e;
        }
    }

    /** A node of an earlier release would skip the job, and with it the shards that are assigned to that node. */
    private void requireSupport(byte level, String what) {
        if (cluster != null && cluster.isShared()) {
            List<Integer> earlier = cluster.nodes().stream()
                    .filter(ClusterNode::live)
                    .map(ClusterNode::id)
                    .filter(id -> id != nodeId.getAsInt() && supportLevel(id) < level)
                    .toList();
            if (!earlier.isEmpty()) {
                throw new HttpError(
                        503,
                        "the nodes " + earlier + " cannot run " + what
                                + " yet; upgrade them, or wait until they have started");
            }
        }
    }

    private int supportLevel(int node) {
        byte[] value = cluster.values(MAIN_SUPPORT).get(Integer.toString(node));
        return value == null ? 0 : value[0];
    }

    @Override
    public boolean create(String name, String kind, Map<String, String> config) throws IOException {
        return create(new JobSpec(name, kind, config));
    }

    @Override
    public synchronized void delete(String name) throws IOException {
        publish(name, null);
        files.delete(name);
        jobs.remove(name);
    }

    private void publish(String name, byte[] json) {
        if (cluster != null && cluster.isShared()) {
            try {
                cluster.put(KIND, name, json);
            } catch (IllegalArgumentException e) {
                throw e;
            } catch (RuntimeException e) {
                // The broker's exceptions are of its private classes, which no caller can tell from a bug.
                throw new HttpError(503, "cannot store the change of job " + name + ": " + e.getMessage());
            }
        }
    }

    /** Makes the local jobs match the cluster's. The first call publishes the jobs created while standalone. */
    synchronized void syncWithCluster() throws IOException {
        if (cluster == null || !cluster.isShared()) {
            return;
        }
        int node = nodeId.getAsInt();
        if (node >= 0 && supportLevel(node) < ENV_LEVEL) {
            cluster.put(MAIN_SUPPORT, Integer.toString(node), new byte[] {ENV_LEVEL});
        }
        if (!files.areShared()) {
            Map<String, JobSpec> clusterJobs = clusterJobs();
            for (JobSpec local : localJobs().values()) {
                if (!clusterJobs.containsKey(local.name())) {
                    cluster.put(KIND, local.name(), local.toJson());
                }
            }
            files.share();
        }
        Map<String, JobSpec> clusterJobs = clusterJobs();
        Map<String, JobSpec> local = localJobs();
        for (String name : local.keySet()) {
            if (!clusterJobs.containsKey(name)) {
                files.delete(name);
                jobs.remove(name);
                LOG.info("job {} was deleted on another node", name);
            }
        }
        for (JobSpec spec : clusterJobs.values()) {
            if (!spec.equals(local.get(spec.name()))
                    && !jobs.get(spec.name()).map(Job::isFromFile).orElse(false)) {
                files.save(spec);
                jobs.remove(spec.name());
                jobs.add(spec, false);
                LOG.info("job {} was created on another node", spec.name());
            }
        }
    }

    private Map<String, JobSpec> localJobs() {
        Map<String, JobSpec> local = new TreeMap<>();
        jobs.list().stream()
                .filter(job -> !job.isFromFile())
                .forEach(job -> local.put(job.spec().name(), job.spec()));
        return local;
    }

    /** Returns the cluster's jobs by name. The map is empty on a standalone node. */
    synchronized Map<String, JobSpec> clusterJobs() throws IOException {
        Map<String, JobSpec> clusterJobs = new TreeMap<>();
        if (cluster == null || !cluster.isShared()) {
            return clusterJobs;
        }
        for (Map.Entry<String, byte[]> value : cluster.values(KIND).entrySet()) {
            try {
                JobSpec spec = JobSpec.read(
                        new ByteArrayInputStream(value.getValue()), "job " + value.getKey() + " of the cluster");
                clusterJobs.put(spec.name(), spec);
            } catch (IllegalArgumentException e) {
                LOG.warn("ignoring an invalid job definition from another node: {}", e.getMessage());
            }
        }
        return clusterJobs;
    }

    @Override
    public boolean allNodesSupportEpochs() {
        return allNodesSupport(EPOCH_LEVEL);
    }

    @Override
    public boolean allNodesSupportIndexes() {
        return allNodesSupport(INDEX_LEVEL);
    }

    private synchronized boolean allNodesSupport(byte level) {
        return cluster == null
                || !cluster.isShared()
                || cluster.nodes().stream()
                        .map(ClusterNode::id)
                        .allMatch(id -> id == nodeId.getAsInt() || supportLevel(id) >= level);
    }

    @Override
    public Optional<Map<String, String>> config(String name) {
        return Optional.ofNullable(localJobs().get(name)).map(JobSpec::config);
    }
}
