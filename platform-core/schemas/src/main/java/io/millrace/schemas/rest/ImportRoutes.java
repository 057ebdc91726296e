package io.millrace.schemas.rest;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.registry.Config;
import io.millrace.schemas.registry.ErrorCode;
import io.millrace.schemas.registry.KeyId;
import io.millrace.schemas.registry.Keys;
import io.millrace.schemas.registry.Mode;
import io.millrace.schemas.registry.QualifiedSubject;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.RegistryImport;
import io.millrace.schemas.registry.SchemaParser;
import io.millrace.schemas.registry.SubjectVersion;
import io.millrace.schemas.store.KeyStore;
import io.millrace.schemas.store.RegistryStore;
import io.millrace.schemas.store.SizeLimit;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;

/** {@code POST /schemas/import}, which adds the contents of another registry in one transaction. */
final class ImportRoutes {

    /** JSON escapes and repeated texts make a request larger than what the registry holds of it. */
    private static final int MAX_EXPANSION = 2;
    /** A version has about 20 tokens and counts 600 bytes. Once parsed, a token takes up to 100 bytes. */
    private static final int MIN_BYTES_PER_TOKEN = 16;

    private final RegistryStore store;
    private final KeyStore keys;
    private final SchemaParser parser;

    ImportRoutes(RegistryStore store, KeyStore keys, SchemaParser parser) {
        this.store = store;
        this.keys = keys;
        this.parser = parser;
    }

    static void addTo(RestApi.Rows<ImportRoutes> routes) {
        routes.on("POST /schemas/import", ImportRoutes::importAll);
    }

    private JsonNode importAll(Request request) {
        request.permissions().requireAdministration();
        RegistryImport contents = read(
                new Request(request.call(), request.variables(), decompress(request.bytes()), request.permissions()));
        int added = contents.keys().isEmpty()
                ? store.write(state -> contents.decide(Keys.of(state), parser))
                : keys.write(existing -> contents.decide(existing, parser));
        return Json.object().put("added", added);
    }

    /** A whole registry fits into one request only if it is compressed. */
    private byte[] decompress(byte[] body) {
        if (body.length < 2 || body[0] != (byte) GZIPInputStream.GZIP_MAGIC) {
            return body;
        }
        int limit = (int) Math.min(store.limit().maxBytes(), Integer.MAX_VALUE / (2 * MAX_EXPANSION)) * MAX_EXPANSION;
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(body))) {
            byte[] json = in.readNBytes(limit);
            if (in.read() >= 0) {
                throw tooLarge(limit + " bytes");
            }
            long maxTokens = store.limit().maxBytes() / MIN_BYTES_PER_TOKEN;
            if (Json.countTokens(json) > maxTokens) {
                throw tooLarge(maxTokens + " JSON tokens");
            }
            return json;
        } catch (IOException e) {
            throw new RegistryException(ErrorCode.INVALID_REQUEST, "the body is not valid gzip: " + e.getMessage(), e);
        }
    }

    private static RegistryException tooLarge(String limit) {
        return new RegistryException(
                ErrorCode.SCHEMA_TOO_LARGE, "the import has more than " + limit + "; raise " + SizeLimit.SETTING);
    }

    private static RegistryImport read(Request request) {
        JsonNode body = request.body("highestIds", "versions", "configs", "modes", "keys");
        Map<String, Integer> highestIds = new TreeMap<>();
        Map<String, Config> configs = new TreeMap<>();
        Map<String, Mode> modes = new TreeMap<>();
        body.path("highestIds")
                .forEachEntry((context, id) -> highestIds.put(QualifiedSubject.contextOf(context), id.asInt()));
        body.path("configs")
                .forEachEntry((scope, config) -> configs.put(
                        scope(scope), item("the configuration of '" + scope + "'", () -> Config.fromJson(config))));
        body.path("modes")
                .forEachEntry((scope, mode) -> modes.put(
                        scope(scope), item("the mode of '" + scope + "'", () -> Mode.valueOf(mode.asText()))));
        body.path("keys").forEach(key -> item("a key", () -> KeyId.fromJson(key)));
        return new RegistryImport(
                highestIds,
                body.path("versions").valueStream().map(ImportRoutes::version).toList(),
                configs,
                modes,
                body.path("keys").valueStream().toList(),
                request.flag("force"));
    }

    private static String scope(String name) {
        return QualifiedSubject.parse(name).toString();
    }

    private static SubjectVersion version(JsonNode json) {
        return item(
                "version " + json.path("version") + " of "
                        + json.path("subject").asText(),
                () -> {
                    SubjectVersion version = SubjectVersion.fromJson(json);
                    if (version.version() < 1
                            || version.id() < 0
                            || !version.subject().equals(scope(version.subject()))) {
                        throw new IllegalArgumentException("its subject, version or id is not valid");
                    }
                    return version;
                });
    }

    private static <T> T item(String name, Supplier<T> reader) {
        try {
            return reader.get();
        } catch (IllegalArgumentException e) {
            String reason =
                    e.getMessage().replaceFirst("No enum constant .*\\.(\\w+)\\.(.*)", "the $1 $2 is not supported");
            throw new RegistryException(ErrorCode.INVALID_REQUEST, name + ": " + reason, e);
        }
    }
}
