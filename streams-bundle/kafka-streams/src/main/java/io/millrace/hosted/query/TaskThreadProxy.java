package io.millrace.hosted.query;

import io.millrace.api.http.HttpError;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.WindowStoreIterator;

/** Makes a store of Millrace's engine and its iterators usable on any thread, by running each call on the task's. */
record TaskThreadProxy(StorePartition partition) {

    private static final int ITERATOR_BATCH = 500;

    /** Returns an object with the public interfaces of the store or of a read-only view of it. */
    Object wrap(Object view) {
        Set<Class<?>> interfaces = new LinkedHashSet<>();
        for (Class<?> type = view.getClass(); type != null; type = type.getSuperclass()) {
            Stream.of(type.getInterfaces())
                    .filter(candidate -> Modifier.isPublic(candidate.getModifiers()))
                    .filter(candidate -> !candidate.getPackageName().endsWith(".internals"))
                    .forEach(interfaces::add);
        }
        return Proxy.newProxyInstance(
                TaskThreadProxy.class.getClassLoader(),
                interfaces.toArray(Class<?>[]::new),
                (_, method, arguments) -> call(() -> wrapIterator(invoke(method, view, arguments))));
    }

    static Object invoke(Method method, Object target, Object... arguments) {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e.getCause());
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns any other result as it is. */
    Object wrapIterator(Object result) {
        return switch (result) {
            case WindowStoreIterator<?> windows -> new BatchingWindowIterator<>(this, windows);
            case KeyValueIterator<?, ?> entries -> new BatchingIterator<>(this, entries);
            case null, default -> result;
        };
    }

    <R> R call(Supplier<R> action) {
        try {
            return partition.read(action);
        } catch (HttpError e) {
            throw new InvalidStateStoreException(
                    "Cannot query state store " + partition.store().name() + ": " + e.getMessage());
        }
    }

    private static class BatchingIterator<K, V> implements KeyValueIterator<K, V> {

        private final TaskThreadProxy thread;
        private final KeyValueIterator<K, V> source;
        private final Deque<KeyValue<K, V>> batch = new ArrayDeque<>();
        private boolean sourceClosed;

        BatchingIterator(TaskThreadProxy thread, KeyValueIterator<K, V> source) {
            this.thread = thread;
            this.source = source;
        }

        @Override
        public boolean hasNext() {
            if (batch.isEmpty() && !sourceClosed) {
                batch.addAll(thread.call(this::readBatch));
                sourceClosed = batch.size() < ITERATOR_BATCH;
            }
            return !batch.isEmpty();
        }

        private List<KeyValue<K, V>> readBatch() {
            List<KeyValue<K, V>> entries = new ArrayList<>();
            while (entries.size() < ITERATOR_BATCH && source.hasNext()) {
                entries.add(source.next());
            }
            if (entries.size() < ITERATOR_BATCH) {
                source.close();
            }
            return entries;
        }

        @Override
        public KeyValue<K, V> next() {
            peekNextKey();
            return batch.removeFirst();
        }

        @Override
        public K peekNextKey() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return batch.getFirst().key;
        }

        @Override
        public void close() {
            batch.clear();
            if (!sourceClosed) {
                sourceClosed = true;
                try {
                    thread.call(() -> {
                        source.close();
                        return null;
                    });
                } catch (InvalidStateStoreException _) {
                    // The store closes its iterators when the task stops.
                }
            }
        }
    }

    private static final class BatchingWindowIterator<V> extends BatchingIterator<Long, V>
            implements WindowStoreIterator<V> {

        BatchingWindowIterator(TaskThreadProxy thread, WindowStoreIterator<V> source) {
            super(thread, source);
        }
    }
}
