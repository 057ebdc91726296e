package io.millrace.connect.source;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.connect.errors.ConnectException;

/** Default producer settings of a source task. The node's and the connector's settings override them. */
final class ProducerDefaults {

    /**
     * An optional method of the task class. Large batches cost less per record but more memory per partition, so only
     * high-throughput tasks ask for them.
     */
    private static final String BATCH_SIZE = "producerBatchSize";

    private static final int LINGER_MS = 5;

    private ProducerDefaults() {}

    /** Call only in the scope of the task's plugin. */
    static Map<String, Object> of(Class<?> task) {
        Map<String, Object> defaults = new HashMap<>(batching(task));
        int largest = LargeRecords.limitOf(task);
        if (largest > 0) {
            defaults.put("max.request.size", largest);
            defaults.put("buffer.memory", (long) largest);
        }
        return defaults;
    }

    private static Map<String, Object> batching(Class<?> task) {
        try {
            return Map.of("linger.ms", LINGER_MS, "batch.size", (Integer)
                    task.getMethod(BATCH_SIZE).invoke(null));
        } catch (NoSuchMethodException | NoClassDefFoundError _) {
            // NoClassDefFoundError occurs if any public method refers to a missing optional dependency of the plugin.
            return Map.of("linger.ms", LINGER_MS);
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw new ConnectException(
                    task.getName() + " does not report its batch size; the method must be: public static int "
                            + BATCH_SIZE + "()",
                    e);
        }
    }
}
