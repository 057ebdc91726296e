package io.millrace.connect.source;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.connect.errors.ConnectException;

/** What the producer of a source's task has unless the node or the connector says otherwise. */
final class ProducerDefaults {

    /** Of a task's class. Large batches cost less for each record, and more memory for each partition: so only tasks that bring many records get them. */
    private static final String BATCH_SIZE = "producerBatchSize";
    private static final int LINGER_MS = 5;

    private ProducerDefaults() {}

    /** To be called in the scope of the task's plugin. */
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
            return Map.of("linger.ms", LINGER_MS, "batch.size", (Integer) task.getMethod(BATCH_SIZE).invoke(null));
        } catch (NoSuchMethodException | NoClassDefFoundError _) {
            // The latter where any public method names a class that the plugin can do without.
            return Map.of("linger.ms", LINGER_MS);
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw new ConnectException(task.getName() + " does not tell the size of its batches; the method must be: public static int " + BATCH_SIZE + "()", e);
        }
    }
}
