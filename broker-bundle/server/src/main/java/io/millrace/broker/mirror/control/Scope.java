package io.millrace.broker.mirror.control;

import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.InvalidRequestException;

/** @param topics the topics to which an operation applies, as a {@link NameList}; null for the whole mirror */
record Scope(String topics) {

    static final Scope WHOLE = new Scope(null);

    Predicate<String> matcher() {
        return isWhole() ? _ -> true : new NameList(topics)::matches;
    }

    boolean isWhole() {
        return topics == null;
    }

    /** @throws InvalidRequestException if a named topic is not among the candidates, or nothing matches */
    Set<String> select(Collection<String> candidates) {
        Set<String> selected = new TreeSet<>(candidates);
        if (!isWhole()) {
            NameList names = new NameList(topics);
            selected.removeIf(topic -> !names.matches(topic));
            String unknown = names.literals().stream()
                    .filter(topic -> !selected.contains(topic))
                    .findFirst()
                    .orElse(selected.isEmpty() ? "'" + topics + "'" : null);
            if (unknown != null) {
                throw new InvalidRequestException("the mirror has no topic " + unknown + "; its status lists them");
            }
        }
        return selected;
    }
}
