package io.millrace.hosted;

import io.millrace.api.http.HttpError;
import io.millrace.hosted.store.StoreLayers;
import io.millrace.hosted.task.StoreQueryResult;
import io.millrace.hosted.task.Failure;
import io.millrace.hosted.task.TextKey;
import java.time.Instant;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StoreQueryParameters;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.errors.UnknownStateStoreException;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.query.QueryResult;
import org.apache.kafka.streams.query.StateQueryRequest;
import org.apache.kafka.streams.query.VersionedKeyQuery;
import org.apache.kafka.streams.state.QueryableStoreType;
import org.apache.kafka.streams.state.QueryableStoreTypes;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.VersionedKeyValueStore;
import org.apache.kafka.streams.state.VersionedRecord;
import org.apache.kafka.streams.state.WindowStore;

/** Looks a key up in the state of a running job. */
final class StoreQuery {

    private final KafkaStreams streams;

    StoreQuery(KafkaStreams streams) {
        this.streams = streams;
    }

    /** @return JSON: the value, or one for each window or session */
    String ask(String store, String text) {
        try {
            StateStore actual = store(store, new ActualStore());
            Object key = TextKey.of(actual, text);
            StoreQueryResult answer = new StoreQueryResult(actual, key);
            switch (actual) {
                case VersionedKeyValueStore<?, ?> _ -> answer.value(latest(store, key));
                // Not from 1970 on: a store with a cache would try every minute since then, which takes many seconds.
                case WindowStore<?, ?> _ -> answer.windows(store(store, QueryableStoreTypes.windowStore())
                        .fetch(key, key, Instant.ofEpochMilli(StoreLayers.oldestRetainedTime(actual)), Instant.ofEpochMilli(Long.MAX_VALUE)));
                case SessionStore<?, ?> _ -> answer.sessions(store(store, QueryableStoreTypes.sessionStore()).fetch(key, key));
                default -> answer.value(store(store, QueryableStoreTypes.keyValueStore()).get(key));
            }
            return answer.toJson().orElseThrow(() -> new HttpError(404, "store " + store + " has no entry for the key " + text));
        } catch (UnknownStateStoreException e) {
            throw new HttpError(404, "the job has no store named " + store + "; the job's plan lists its stores");
        } catch (InvalidStateStoreException | IllegalStateException e) {
            throw new HttpError(503, "store " + store + " cannot be queried while the job is " + streams.state() + ": " + Failure.line(e));
        }
    }

    private <T> T store(String name, QueryableStoreType<T> type) {
        return streams.store(StoreQueryParameters.fromNameAndType(name, type));
    }

    private Object latest(String store, Object key) {
        QueryResult<VersionedRecord<Object>> found = streams.query(StateQueryRequest.inStore(store).withQuery(VersionedKeyQuery.withKey(key))).getOnlyPartitionResult();
        return found == null || found.getResult() == null ? null : found.getResult().value();
    }
}
