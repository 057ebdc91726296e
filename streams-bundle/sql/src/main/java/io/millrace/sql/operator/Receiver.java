package io.millrace.sql.operator;

/** Takes the changes of a bag of rows. A row is never retracted before it has been added, and never modified. */
@FunctionalInterface
public interface Receiver {

    /** @param weight the number of copies to add; negative to retract */
    void accept(Object[] row, long weight);
}
