package io.millrace.sql.type;

/** The name of a table, source, view or sink. */
public record RelationName(String schema, String name) {

    public static final String DEFAULT_SCHEMA = "public";

    public static RelationName of(String name) {
        return new RelationName(DEFAULT_SCHEMA, name);
    }

    /** Whether this names one of PostgreSQL's system catalogs. */
    public boolean isSystem() {
        return schema.equals("pg_catalog") || schema.equals("information_schema");
    }

    /** Returns the name for messages: unquoted, and without the default schema. */
    @Override
    public String toString() {
        return schema.equals(DEFAULT_SCHEMA) ? name : schema + "." + name;
    }
}
