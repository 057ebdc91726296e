package io.millrace.streams.job;

import java.util.HashMap;
import java.util.Map;

/**
 * The application ids in use on this node. Two topologies with the same id would share a consumer group and fence each
 * other. Thread-safe.
 */
final class ApplicationIds {

    /** Job names by application id. */
    private final Map<String, String> owners = new HashMap<>();

    /** @throws IllegalStateException if the id is in use */
    synchronized void reserve(String id, String job) {
        String owner = owners.putIfAbsent(id, job);
        if (job.equals(owner)) {
            throw new IllegalStateException("the program has two open KafkaStreams objects with the application.id "
                    + id + "; close the first one, or give them different ids");
        }
        if (owner != null) {
            throw new IllegalStateException("job " + owner + " already uses the application.id " + id
                    + "; delete that job, or give this one another id");
        }
    }

    /** Does nothing if the job has not reserved the id. */
    synchronized void release(String id, String job) {
        owners.remove(id, job);
    }
}
