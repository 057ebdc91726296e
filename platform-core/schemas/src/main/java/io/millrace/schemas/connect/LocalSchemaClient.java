package io.millrace.schemas.connect;

import io.millrace.api.schema.SchemaId;
import io.millrace.schemas.access.Permissions;
import io.millrace.schemas.access.SchemaFinder;
import io.millrace.schemas.registry.Registrar;
import io.millrace.schemas.registry.Registration;
import io.millrace.schemas.registry.SchemaParser;
import io.millrace.schemas.registry.SubjectVersion;
import io.millrace.schemas.store.RegistryStore;
import java.util.Optional;

/** This node's registry, without ACLs: whoever may create connectors can reach all topics through them. */
public record LocalSchemaClient(RegistryStore store, SchemaParser parser) implements SchemaClient {

    @Override
    public Registered register(Registration registration) {
        return registered(store.write(state -> new Registrar(parser)
                .register(state, registration.withSubject(state.locateForWriter(registration.subject())))));
    }

    @Override
    public Registered lookUp(Registration registration) {
        return registered(store.read(state -> new Registrar(parser)
                .lookUp(state, registration.withSubject(state.locate(registration.subject())), false)));
    }

    private static Registered registered(SubjectVersion version) {
        return new Registered(version.id(), version.source().contract());
    }

    @Override
    public Optional<Fetched> byId(SchemaId id, String subject) {
        return new SchemaFinder(store, new Permissions(null, null, ""))
                .forRecord(
                        id,
                        subject,
                        (state, version) -> new Fetched(
                                parser.parseStored(state, version.resolvedSource()),
                                version.source().contract()));
    }
}
