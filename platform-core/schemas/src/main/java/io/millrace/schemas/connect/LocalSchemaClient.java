package io.millrace.schemas.connect;

import io.millrace.schemas.format.ParsedSchema;
import io.millrace.schemas.registry.Registrar;
import io.millrace.schemas.registry.Registration;
import io.millrace.schemas.registry.SchemaParser;
import io.millrace.schemas.store.RegistryStore;
import java.util.Optional;

/** This node's registry, without ACLs: whoever may create connectors can reach all topics through them. */
public record LocalSchemaClient(RegistryStore store, SchemaParser parser) implements SchemaClient {

    @Override
    public int register(Registration registration) {
        return store.write(state -> new Registrar(parser).register(state, registration))
                .id();
    }

    @Override
    public int lookUp(Registration registration) {
        return store.read(state -> new Registrar(parser).lookUp(state, registration, false))
                .id();
    }

    @Override
    public Optional<ParsedSchema> byId(int id) {
        return store.find(state -> state.versionsWithId(id).stream()
                .findFirst()
                .map(version -> parser.parseStored(state, version.source())));
    }
}
