package io.millrace.sql.catalog;

import java.util.List;

/** Reads some columns of a relation through an index, at the snapshot of one statement. For one thread. */
public interface IndexReader extends AutoCloseable {

    IndexReader UNUSABLE = new IndexReader() {
        @Override
        public boolean open() {
            return false;
        }

        @Override
        public Cursor read(List<KeyRange> ranges) {
            throw new IllegalStateException("the index is not open");
        }

        @Override
        public void close() {}
    };

    /** Returns false if the statement must scan the relation instead. Every call returns the same. */
    boolean open();

    /** Returns the rows that are in any of the ranges, in the order of the index. */
    Cursor read(List<KeyRange> ranges);

    @Override
    void close();
}
