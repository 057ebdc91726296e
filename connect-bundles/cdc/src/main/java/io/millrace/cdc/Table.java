package io.millrace.cdc;

/**
 * A table of the captured database, as its catalogue has it.
 *
 * @param parent       the table that it is a partition of; null of others
 * @param partitioned  whether it has partitions, and no rows of its own
 * @param identified   whether the log tells which row was updated or deleted: by a primary key or a replica identity
 * @param whole        whether it tells all that was in such a row before
 * @param rows         about how many it has; 0 if the server has not counted them yet
 * @param logged       whether it is written to the log at all
 * @param reachable    whether this user may use its schema
 * @param readable     whether this user may select from it
 * @param owner        the role that owns it
 * @param owned        whether this user acts for the owner
 */
record Table(Name name, Name parent, boolean partitioned, boolean identified, boolean whole, long rows, boolean logged, boolean reachable, boolean readable,
        String owner, boolean owned,
        TableTraits traits) {

    /** As it is in the catalogue, not as SQL folds it. */
    record Name(String schema, String table) {

        /** As SQL reads it. */
        String quoted() {
            return quote(schema) + "." + quote(table);
        }

        static String quote(String identifier) {
            return identifier.matches("[a-z_][a-z0-9_]*") ? identifier : '"' + identifier.replace("\"", "\"\"") + '"';
        }

        /** A regular expression for Debezium's lists that only this name matches; those are split at commas and look at no case. */
        String pattern() {
            return "(?-i)" + toString().replaceAll("([^\\p{L}\\p{N}_])", "\\\\$1");
        }

        @Override
        public String toString() {
            return schema + "." + table;
        }
    }
}
