package io.millrace.hosted;

import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.QueryableStoreType;
import org.apache.kafka.streams.state.internals.StateStoreProvider;

/** Any store, as one partition of the job has it: what kind it is, and of which keys, is not told otherwise. */
final class ActualStore implements QueryableStoreType<StateStore> {

    @Override
    public boolean accepts(StateStore store) {
        return true;
    }

    @Override
    public StateStore create(StateStoreProvider provider, String name) {
        return provider.stores(name, this).getFirst();
    }
}
