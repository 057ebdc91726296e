package io.millrace.schemas.registry;

import java.util.List;

/**
 * The outcome of a command.
 *
 * @param result valid once the changes are committed
 * @param changes to be appended atomically; empty if there is nothing to do
 */
public record Decision<T>(T result, List<Change> changes) {

    static <T> Decision<T> of(T result, Change... changes) {
        return new Decision<>(result, List.of(changes));
    }
}
