package io.millrace.admin;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.kafka.common.errors.ApiException;

/** What a request for several groups or partitions does when the broker refuses one of them. */
public enum Failures {
    THROW,
    /** For overviews, in which an item may have been deleted, moved or denied since it was listed. */
    OMIT;

    <K, V> Map<K, V> collect(Collection<K> keys, Function<K, Future<V>> results) throws InterruptedException {
        Map<K, V> values = new HashMap<>();
        for (K key : keys) {
            try {
                values.put(key, await(results.apply(key)));
            } catch (ApiException e) {
                if (this == THROW) {
                    throw e;
                }
            }
        }
        return values;
    }

    static <T> T await(Future<T> future) throws InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        }
    }
}
