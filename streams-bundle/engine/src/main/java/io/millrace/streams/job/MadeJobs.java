package io.millrace.streams.job;

import io.millrace.api.cluster.Cluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jobs that were made through REST. Each is a file of the node, so that it is there after a restart; nodes of a cluster have the same ones, and tell each
 * other of changes. A job of the node's own {@code etc} folder stays what it is there, whatever others have under its name. Thread-safe.
 */
final class MadeJobs {

    private static final Logger LOG = LoggerFactory.getLogger(MadeJobs.class);
    private static final String KIND = "job";

    private final Jobs jobs;
    private final JobFiles files;
    /** Null as long as there is no broker. */
    private Cluster cluster;

    MadeJobs(Jobs jobs, JobFiles files) {
        this.jobs = jobs;
        this.files = files;
    }

    /** @param nodes null if the broker has gone */
    synchronized void in(Cluster nodes) {
        cluster = nodes;
    }

    /**
     * Durable on return.
     *
     * @return whether it is new; false if there is one of that name, which stays
     */
    synchronized boolean create(JobSpec spec) throws IOException {
        if (jobs.get(spec.name()).isPresent() || known().containsKey(spec.name())) {
            return false;
        }
        jobs.add(spec, false);
        try {
            tell(spec.name(), spec.toJson());
            files.save(spec);
            return true;
        } catch (IOException | RuntimeException e) {
            // Else it would run until the next start, and nobody was told that it does.
            jobs.remove(spec.name());
            throw e;
        }
    }

    synchronized void delete(String name) throws IOException {
        tell(name, null);
        files.delete(name);
        jobs.remove(name);
    }

    private void tell(String name, byte[] json) {
        if (cluster != null && cluster.isShared()) {
            cluster.put(KIND, name, json);
        }
    }

    /** Has this node's jobs be those of the cluster, once it has told the others of what it had when it was alone. */
    synchronized void follow() throws IOException {
        if (cluster == null || !cluster.isShared()) {
            return;
        }
        if (!files.areShared()) {
            Map<String, JobSpec> known = known();
            for (JobSpec own : own().values()) {
                if (!known.containsKey(own.name())) {
                    cluster.put(KIND, own.name(), own.toJson());
                }
            }
            files.share();
        }
        Map<String, JobSpec> known = known();
        Map<String, JobSpec> own = own();
        for (String name : own.keySet()) {
            if (!known.containsKey(name)) {
                files.delete(name);
                jobs.remove(name);
                LOG.info("job {} was deleted at another node", name);
            }
        }
        for (JobSpec spec : known.values()) {
            if (!spec.equals(own.get(spec.name())) && !jobs.get(spec.name()).map(Job::isFromFile).orElse(false)) {
                files.save(spec);
                jobs.remove(spec.name());
                jobs.add(spec, false);
                LOG.info("job {} was made at another node", spec.name());
            }
        }
    }

    private Map<String, JobSpec> own() {
        Map<String, JobSpec> own = new TreeMap<>();
        jobs.list().stream().filter(job -> !job.isFromFile()).forEach(job -> own.put(job.spec().name(), job.spec()));
        return own;
    }

    /** Those of all nodes, by name; none as long as this one is alone. */
    synchronized Map<String, JobSpec> known() throws IOException {
        Map<String, JobSpec> known = new TreeMap<>();
        if (cluster == null || !cluster.isShared()) {
            return known;
        }
        for (Map.Entry<String, byte[]> value : cluster.values(KIND).entrySet()) {
            try {
                JobSpec spec = JobSpec.read(new ByteArrayInputStream(value.getValue()), "job " + value.getKey() + " of the cluster");
                known.put(spec.name(), spec);
            } catch (IllegalArgumentException e) {
                LOG.warn("a job of another node is not used: {}", e.getMessage());
            }
        }
        return known;
    }
}
