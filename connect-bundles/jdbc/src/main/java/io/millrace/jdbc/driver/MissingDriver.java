package io.millrace.jdbc.driver;

import java.util.Map;

/** Explains which driver a URL needs and how to install it. */
final class MissingDriver {

    /** The drivers' Maven coordinates, by JDBC subprotocol. */
    private static final Map<String, String> DRIVERS = Map.ofEntries(
            Map.entry("mariadb", "org.mariadb.jdbc:mariadb-java-client:3.5.11"),
            Map.entry("mysql", "com.mysql:mysql-connector-j:26.10.0"),
            Map.entry("sqlite", "org.xerial:sqlite-jdbc:3.55.0.0"),
            Map.entry("h2", "com.h2database:h2:2.6.260"),
            Map.entry("oracle", "com.oracle.database.jdbc:ojdbc17:VERSION"),
            Map.entry("sqlserver", "com.microsoft.sqlserver:mssql-jdbc:VERSION"),
            Map.entry("db2", "com.ibm.db2:jcc:VERSION"),
            Map.entry("derby", "org.apache.derby:derbyclient:VERSION"),
            Map.entry("duckdb", "org.duckdb:duckdb_jdbc:VERSION"));

    private MissingDriver() {}

    /** @return the fix, to be appended to an error message */
    static String installHint(String url) {
        String[] parts = url.split(":", 3);
        if (parts.length < 3 || !parts[0].equals("jdbc")) {
            return "; a connection URL has the form jdbc:postgresql://host:port/database,"
                    + " jdbc:mariadb://host:port/database or jdbc:sqlite:/path/to/file.db";
        }
        return "; install it: millrace plugin install mvn:" + DRIVERS.getOrDefault(parts[1], "GROUP:ARTIFACT:VERSION")
                + ", or put its jar into Millrace's plugins directory and restart";
    }
}
