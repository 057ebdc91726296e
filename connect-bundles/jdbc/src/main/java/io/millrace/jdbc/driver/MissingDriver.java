package io.millrace.jdbc.driver;

import java.util.Map;

/** Says which driver an address needs, and how it gets here. */
final class MissingDriver {

    /** Where Maven's repositories have the drivers, by what stands behind {@code jdbc:}. */
    private static final Map<String, String> DRIVERS = Map.ofEntries(
            Map.entry("mariadb", "org.mariadb.jdbc:mariadb-java-client:3.5.11"),
            Map.entry("mysql", "com.mysql:mysql-connector-j:9.4.0"),
            Map.entry("sqlite", "org.xerial:sqlite-jdbc:3.53.4.0"),
            Map.entry("h2", "com.h2database:h2:2.3.232"),
            Map.entry("oracle", "com.oracle.database.jdbc:ojdbc17:VERSION"),
            Map.entry("sqlserver", "com.microsoft.sqlserver:mssql-jdbc:VERSION"),
            Map.entry("db2", "com.ibm.db2:jcc:VERSION"),
            Map.entry("derby", "org.apache.derby:derbyclient:VERSION"),
            Map.entry("duckdb", "org.duckdb:duckdb_jdbc:VERSION"));

    private MissingDriver() {}

    /** @return the rest of a sentence */
    static String mend(String url) {
        String[] parts = url.split(":", 3);
        if (parts.length < 3 || !parts[0].equals("jdbc")) {
            return "; an address is like jdbc:postgresql://host:port/database, jdbc:mariadb://host:port/database or jdbc:sqlite:/path/to/file.db";
        }
        return "; install it: millrace plugin install mvn:" + DRIVERS.getOrDefault(parts[1], "GROUP:ARTIFACT:VERSION")
                + ", or put its jar into the folder plugins of Millrace and start again";
    }
}
