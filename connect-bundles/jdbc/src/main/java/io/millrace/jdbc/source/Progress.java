package io.millrace.jdbc.source;

import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks how far a table has been read by an increasing column, without skipping rows that commit late. A row gets its
 * id or timestamp before it commits, so a higher one may commit first. Rows are therefore read only up to a bound below
 * which no new row can appear:
 *
 * <ol>
 * <li>{@link Step#FIND_BOUND}: find the highest visible key.
 * <li>{@link Step#FIND_WRITERS}: list the open writers <em>after</em> that. They include all that hold a lower key.
 * <li>Repeat until those have ended. Transactions that start meanwhile get higher keys and are not waited for.
 * <li>{@link Step#READ}: read all rows up to the bound, in as many pages as needed.
 * </ol>
 *
 * Not thread-safe.
 *
 * @param <K> the key, which may have several columns
 */
final class Progress<K> {

    enum Step {
        FIND_BOUND,
        FIND_WRITERS,
        READ
    }

    private Step step = Step.FIND_BOUND;
    private K after;
    private K bound;
    private K complete;
    private Set<String> awaited;

    /** @param after the last key that was read; null if there is none */
    Progress(K after) {
        this.after = after;
    }

    Step step() {
        return step;
    }

    /** The last key that was read; null before the first. */
    K after() {
        return after;
    }

    /** The highest key that may be read. */
    K bound() {
        return bound;
    }

    /** The transactions that must end before the next rows are read. */
    Set<String> awaited() {
        return awaited == null ? Set.of() : awaited;
    }

    /**
     * @param highest the highest visible key; null if there is none
     * @return whether there may be new rows
     */
    boolean bound(K highest) {
        if (highest == null || highest.equals(complete)) {
            return false;
        }
        bound = highest;
        awaited = null;
        step = Step.FIND_WRITERS;
        return true;
    }

    /**
     * @param running the transactions that may hold an uncommitted key
     * @return whether the rows up to the bound can be read
     */
    boolean writers(Set<String> running) {
        if (awaited == null) {
            awaited = new TreeSet<>(running);
        } else {
            awaited.retainAll(running);
        }
        if (awaited.isEmpty()) {
            step = Step.READ;
        }
        return awaited.isEmpty();
    }

    /**
     * @param last the last key of a page; null if the page was empty
     * @param more whether there may be another page up to the bound
     */
    void read(K last, boolean more) {
        if (last != null) {
            after = last;
        }
        if (!more) {
            complete = bound;
            step = Step.FIND_BOUND;
        }
    }
}
