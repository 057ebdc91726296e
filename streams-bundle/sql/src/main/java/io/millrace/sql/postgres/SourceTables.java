package io.millrace.sql.postgres;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.database.postgres.PostgresTable;
import io.millrace.database.postgres.PostgresTables;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.platform.Topics;
import io.millrace.sql.type.Identifiers;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the relations of a source with the tables that its database has now. */
public final class SourceTables {
    /** The connector setting with the topics of the tables that are gone. A table that returns has missed changes. */
    private static final String LOST_TOPICS = "millrace.owner.lost.topics";

    private static final String NAME = "(\"(?:[^\"]|\"\")++\"|[^\".,]++)";
    private static final Pattern LISTED_TABLE = Pattern.compile(NAME + "\\." + NAME + ",?");

    private final JsonNode connector;
    private final String prefix;
    private final Map<String, SchemaDrift> drift = new TreeMap<>();
    private final Set<String> lost = new TreeSet<>();

    /** @param connector the settings of the source's connector */
    public SourceTables(CatalogEntry source, JsonNode connector) {
        this.connector = connector;
        this.prefix = Topics.of(source.name());
        Set<String> oids = setting(Database.TABLE_OIDS);
        Map<String, PostgresTable> tables = new HashMap<>();
        for (PostgresTable table : Database.parse(connector.path("database.url").asText())
                .use(PostgresTables::of)
                .all()
                .values()) {
            String topic = SourceDatabase.topic(
                    prefix, table.name().schema(), table.name().name());
            if (oids.isEmpty() || oids.contains(topic + ":" + table.oid())) {
                tables.put(topic, table);
            }
        }
        tables.keySet().removeAll(setting(LOST_TOPICS));
        for (CatalogEntry.Member member : source.members()) {
            String topic = member.format().topic();
            if (tables.containsKey(topic)) {
                drift.put(
                        topic,
                        SchemaDrift.between(member.relation(), SourceDatabase.table(tables.get(topic), _ -> {})));
            } else {
                drift.put(topic, SchemaDrift.ofTable(member.relation(), "was renamed, dropped or replaced"));
                lost.add(topic);
            }
        }
    }

    private Set<String> setting(String name) {
        return Stream.of(connector.path(name).asText().split(","))
                .filter(item -> !item.isEmpty())
                .collect(Collectors.toSet());
    }

    /** @return by topic */
    public Map<String, SchemaDrift> drift() {
        return drift;
    }

    /** Returns the settings that take lost tables out of the connector, which would not start again with them. */
    public Map<String, String> connectorChanges() {
        String tables = LISTED_TABLE
                .matcher(connector.path("tables").asText())
                .replaceAll(found ->
                        lost.contains(SourceDatabase.topic(prefix, unquote(found.group(1)), unquote(found.group(2))))
                                ? ""
                                : "$0")
                .replaceFirst(",$", "");
        // An empty list would select all tables.
        return lost.equals(setting(LOST_TOPICS)) || tables.isEmpty()
                ? Map.of()
                : Map.of("tables", tables, LOST_TOPICS, String.join(",", lost));
    }

    private static String unquote(String name) {
        return Identifiers.split(name).getFirst();
    }
}
