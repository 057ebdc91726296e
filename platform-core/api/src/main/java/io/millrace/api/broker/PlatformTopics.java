package io.millrace.api.broker;

import java.util.Set;

/**
 * The compacted topics that hold the platform's state. They are left out of plain topic lists and must not be deleted.
 * A {@link Broker} implements this where they have other names than {@link #BUILT_IN}.
 */
public interface PlatformTopics {

    /** Their names on the built-in broker. */
    Set<String> BUILT_IN = Set.of("connect-configs", "connect-offsets", "connect-status");

    Set<String> platformTopics();

    static Set<String> of(Broker broker) {
        return broker instanceof PlatformTopics named ? named.platformTopics() : BUILT_IN;
    }
}
