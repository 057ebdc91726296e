package io.millrace.structure;

import io.millrace.sql.catalog.Relation;
import io.millrace.sql.function.Routine;
import io.millrace.sql.function.Routines;
import io.millrace.sql.session.Settings;
import io.millrace.sql.system.SystemRelations;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The functions, operators, system catalogs, session settings and {@code WITH} options of SQL. */
class ReleasedSqlTest {

    private static final Pattern OPTION =
            Pattern.compile("\\b(?:number|millis|list|choice|isOnByDefault)\\((\"[a-z_]+\")(?:, ([A-Z_]+|[\\d_]+),)?");

    @Test
    void theSqlSurfaceIsTheReleasedOne() throws IOException, ReflectiveOperationException {
        Set<String> lines = new TreeSet<>(SourceSettings.find("option", OPTION, "streams-bundle/sql"));
        for (String name : Routines.names()) {
            for (Routine routine : Routines.named(name)) {
                lines.add("function " + name + "(" + String.join(",", routine.parameters())
                        + (routine.variadic() ? "...) " : ") ") + routine.result());
            }
        }
        for (Object value :
                SourceSettings.table(SystemRelations.class.getName(), "ALL").values()) {
            Relation relation = (Relation) value;
            relation.columns()
                    .forEach(column -> lines.add("column " + relation.name().name() + "." + column.name()));
        }
        for (Object name : SourceSettings.table(Settings.class.getName(), "ALL").keySet()) {
            lines.addAll(ReleasedList.withDefault("setting " + name, new Settings().get((String) name)));
        }
        ReleasedList.of("sql").assertMatches(lines);
    }
}
