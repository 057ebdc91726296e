package io.millrace.sql.backend;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.broker.Identity;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.type.SqlException;
import java.util.Map;
import java.util.Optional;

/** Stops the connector of a source while its creator may not manage connectors, as a view waits for its creator's rights. */
record SourceRights(Resources resources) {

    /** The connector setting with the creator. A source lacks it if the node was not secured, or of an earlier release. */
    static final String CREATOR = "millrace.owner.creator";
    /** Tells a connector that was stopped here from one that an operator has stopped. */
    private static final String SUSPENDED = "millrace.owner.suspended";

    /** Returns why the source may not run; empty if it may. */
    Optional<String> enforce(CatalogEntry source, JsonNode config) {
        String connector = source.workerName();
        Optional<String> denial = denial(config.path(CREATOR).asText());
        if (denial.isEmpty() && config.path(SUSPENDED).asBoolean() && !source.isPaused()) {
            resources.rest.resumeConnector(connector);
            resources.rest.patchConnector(connector, Map.of(SUSPENDED, "false"));
        } else if (denial.isPresent()
                && !resources.rest.connectorStatus(connector).state().matches("PAUSED|STOPPED")) {
            resources.rest.patchConnector(connector, Map.of(SUSPENDED, "true"));
            resources.rest.stopConnector(connector);
        }
        return denial;
    }

    private Optional<String> denial(String creator) {
        try {
            if (!creator.isEmpty()) {
                new Permissions(resources.node, Identity.parse(creator)).stillRequireConnectors();
            }
            return Optional.empty();
        } catch (SqlException e) {
            return Optional.of("it runs with the rights of its creator; " + e.getMessage() + "; grant that, or change "
                    + CREATOR + " of its connector. Its database keeps the log meanwhile");
        }
    }
}
