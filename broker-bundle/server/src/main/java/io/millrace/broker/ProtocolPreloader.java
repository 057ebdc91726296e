package io.millrace.broker;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.Type;

/**
 * Initializes Kafka's tables of APIs and errors on a thread of its own, while the broker opens its logs. They load about
 * 800 classes, and the first response needs both.
 */
final class ProtocolPreloader {

    private ProtocolPreloader() {}

    static void start() {
        // Type initializes its own subclasses, so it could deadlock with a second thread that begins with one of them.
        var _ = Type.INT8;
        Thread.ofPlatform().name("protocol-preloader").daemon().start(() -> {
            try {
                var _ = ApiKeys.values();
                var _ = Errors.values();
            } catch (LinkageError _) {
                // A start that failed has stopped the bundle. Otherwise the tables' first user gets this error too.
            }
        });
    }
}
