package io.millrace.streams.flow;

/**
 * A query for a range of a state store. All bounds are inclusive.
 *
 * @param from     the first key as text, or null for no lower bound
 * @param to       the last key as text, or null for no upper bound
 * @param timeFrom the earliest window start or session end in epoch milliseconds, or null
 * @param timeTo   the latest window start or session start in epoch milliseconds, or null
 * @param after    the {@link StorePage.Entry#cursor} of the last entry of the previous page, or null
 * @param limit    the maximum number of entries, or 0 to count all matching entries instead
 */
public record StoreScan(String store, String from, String to, Long timeFrom, Long timeTo, String after, int limit) {

    public boolean isCount() {
        return limit == 0;
    }
}
