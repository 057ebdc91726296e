package io.millrace.benchmarks;

/** Where a record is when its {@code acks=all} write is acknowledged. */
enum Durability {
    PAGE_CACHE("both in the page cache"),
    FSYNC("both with fsync");

    private final String row;

    Durability(String row) {
        this.row = row;
    }

    /** Returns the name of the comparison in which both systems have this durability. */
    String row() {
        return row;
    }
}
