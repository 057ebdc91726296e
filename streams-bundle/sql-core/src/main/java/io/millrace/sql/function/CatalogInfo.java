package io.millrace.sql.function;

import io.millrace.sql.type.NamedOid;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlType.Kind;
import java.util.List;

/** What functions can learn about the objects that a session's user may describe. */
public interface CatalogInfo {

    /** Returns the regclass, regtype or regnamespace with this name; null if there is none. */
    NamedOid find(Kind kind, String name);

    NamedOid lookUp(Kind kind, long oid);

    List<RelationName> relations();

    boolean hasSchema(String name);

    /** Whether the search path finds the relation or index; null if there is none. */
    Boolean isVisible(long oid);

    /** Returns the text that defines a view, index or constraint; null if there is none. */
    String definition(long oid);

    /** Returns the keys of an index as SQL; none if there is no such index. */
    List<String> indexKeys(long oid);

    /** Returns null if there is no such function. */
    Routine routine(long oid);

    /** Returns null if there is no such relation or schema. */
    Boolean hasPrivilege(long oid, String privilege);
}
