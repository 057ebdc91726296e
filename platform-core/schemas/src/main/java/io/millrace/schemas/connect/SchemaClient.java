package io.millrace.schemas.connect;

import io.millrace.api.schema.SchemaId;
import io.millrace.schemas.format.ParsedSchema;
import io.millrace.schemas.registry.Contract;
import io.millrace.schemas.registry.Registration;
import java.util.Optional;

/** What a converter needs from a registry. Methods block, and throw a {@link RegistryException} on failure. */
public interface SchemaClient {

    /** @param contract the metadata and rules that the version has, which it may have inherited */
    record Registered(int id, Contract contract) {}

    record Fetched(ParsedSchema schema, Contract contract) {}

    Registered register(Registration registration);

    /** Returns the subject's version that has the schema. */
    Registered lookUp(Registration registration);

    /** @param subject that of the record's topic, which selects the context */
    Optional<Fetched> byId(SchemaId id, String subject);
}
