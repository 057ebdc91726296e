package io.millrace.schemas.connect;

import io.millrace.schemas.format.ParsedSchema;
import io.millrace.schemas.registry.Registration;
import java.util.Optional;

/** What a converter needs from a registry. Methods block, and throw a {@link RegistryException} on failure. */
public interface SchemaClient {

    /** @return the schema's id */
    int register(Registration registration);

    /** @return the id under which the subject has the schema */
    int lookUp(Registration registration);

    Optional<ParsedSchema> byId(int id);
}
