package io.millrace.sql.ast;

/** The kinds of objects that statements create, drop and list. */
public enum ObjectKind {
    SOURCE,
    TABLE,
    VIEW,
    MATERIALIZED_VIEW,
    SINK,
    TOPIC;

    /** Returns the keywords, such as {@code MATERIALIZED VIEW}. */
    public String keywords() {
        return name().replace('_', ' ');
    }
}
