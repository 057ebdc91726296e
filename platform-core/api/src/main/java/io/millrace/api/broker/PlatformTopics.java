package io.millrace.api.broker;

import java.util.Set;

/**
 * The compacted internal topics that hold the platform's state. Plain topic lists omit them, and they must not be
 * deleted. A {@link Broker} implements this interface if its names differ from {@link #BUILT_IN}.
 */
public interface PlatformTopics {

    /** The topic names on the built-in broker. */
    Set<String> BUILT_IN = Set.of("connect-configs", "connect-offsets", "connect-status");

    Set<String> platformTopics();

    static Set<String> of(Broker broker) {
        return broker instanceof PlatformTopics named ? named.platformTopics() : BUILT_IN;
    }
}
