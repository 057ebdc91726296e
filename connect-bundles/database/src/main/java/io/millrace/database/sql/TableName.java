package io.millrace.database.sql;

/** @param schema empty on MariaDB and MySQL, where the URL names the database */
public record TableName(String schema, String name) {

    /** For messages about PostgreSQL: quotes only the parts that SQL would fold or reject. */
    public String quoted() {
        return quote(schema) + "." + quote(name);
    }

    public static String quote(String identifier) {
        return identifier.matches("[a-z_][a-z0-9_]*") ? identifier : Engine.POSTGRESQL.quote(identifier);
    }

    /** A regular expression for only this name in Debezium's lists, which split at commas, trim and ignore case. */
    public String pattern() {
        String pattern = "(?-i)" + toString().replaceAll("([^\\p{L}\\p{N}_])", "\\\\$1");
        int last = pattern.length() - 1;
        return pattern.charAt(last) > ' '
                ? pattern
                : pattern.substring(0, last) + "x%02x".formatted((int) pattern.charAt(last));
    }

    @Override
    public String toString() {
        return schema.isEmpty() ? name : schema + "." + name;
    }
}
