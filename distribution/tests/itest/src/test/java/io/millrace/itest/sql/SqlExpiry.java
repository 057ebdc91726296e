package io.millrace.itest.sql;

import io.millrace.itest.support.SqlConnection;
import java.sql.SQLException;
import java.util.List;

/** A view of the last hour, whose rows change only because time passes. */
record SqlExpiry(SqlConnection sql) {

    static SqlExpiry create(SqlConnection sql) throws SQLException {
        sql.run("CREATE TABLE moments (name text PRIMARY KEY, at timestamptz)");
        sql.run("CREATE MATERIALIZED VIEW last_hour AS SELECT name FROM moments"
                + " WHERE at BETWEEN now() - interval '1 hour' AND now()");
        return new SqlExpiry(sql);
    }

    void addRowsThatAreAboutToEnterAndLeave() throws SQLException {
        sql.run("INSERT INTO moments VALUES ('enters', now() + interval '2 s'), ('stays', now()),"
                + " ('leaves', now() - interval '59 min 58 s'), ('waits', now() + interval '1 day')");
    }

    void awaitAndDrop() throws SQLException {
        sql.await("TABLE last_hour", List.of("enters", "stays"));
        sql.run("DROP TABLE moments CASCADE");
    }
}
