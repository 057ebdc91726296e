package io.millrace.hosted;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.record.internal.AbstractRecords;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Rejects a record above {@code max.request.size} before the producer sees it. The producer would fail the whole
 * transaction, so a production exception handler could not skip the record as it can without transactions.
 */
record OversizedRecords(Producer<byte[], byte[]> producer, int maxBytes) implements InvocationHandler {

    @SuppressWarnings("unchecked") // The proxy has the producer's type.
    static Producer<byte[], byte[]> rejectBefore(Producer<byte[], byte[]> producer, Map<String, Object> config) {
        String key = ProducerConfig.MAX_REQUEST_SIZE_CONFIG;
        Object maxBytes = config.getOrDefault(
                key, ProducerConfig.configDef().defaultValues().get(key));
        return (Producer<byte[], byte[]>) Proxy.newProxyInstance(
                Producer.class.getClassLoader(),
                new Class<?>[] {Producer.class},
                new OversizedRecords(producer, (Integer) ConfigDef.parseType(key, maxBytes, ConfigDef.Type.INT)));
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.getParameterCount() == 2
                && arguments[0] instanceof ProducerRecord<?, ?> record
                && arguments[1] instanceof Callback callback) {
            int bytes = AbstractRecords.estimateSizeInBytesUpperBound(
                    RecordBatch.MAGIC_VALUE_V2,
                    CompressionType.NONE,
                    (byte[]) record.key(),
                    (byte[]) record.value(),
                    record.headers().toArray());
            if (bytes > maxBytes) {
                RecordTooLargeException error = new RecordTooLargeException(
                        "the record has " + bytes + " bytes, and max.request.size is " + maxBytes);
                callback.onCompletion(null, error);
                return CompletableFuture.failedFuture(error);
            }
        }
        try {
            return method.invoke(producer, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
