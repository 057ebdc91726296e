package io.millrace.sql.type;

/** A regclass, regtype or regnamespace value: it compares as its object id and is shown as its name. */
public record NamedOid(long oid, String name) {

    @Override
    public String toString() {
        return name;
    }
}
