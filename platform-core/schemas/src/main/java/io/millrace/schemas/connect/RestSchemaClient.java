package io.millrace.schemas.connect;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.schema.SchemaId;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.registry.Change;
import io.millrace.schemas.registry.Contract;
import io.millrace.schemas.registry.ErrorCode;
import io.millrace.schemas.registry.Reference;
import io.millrace.schemas.registry.Registration;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.RegistryState;
import io.millrace.schemas.registry.SchemaParser;
import io.millrace.schemas.registry.SchemaSource;
import io.millrace.schemas.registry.SubjectVersion;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** An external registry. Its URLs are tried in order. Requests are rare, so it keeps no connections or threads. */
final class RestSchemaClient implements SchemaClient {

    private static final int TIMEOUT_MS = 30_000;
    private static final int MAX_RESPONSE_BYTES = 8 << 20;

    private final List<String> urls;
    private final String userInfo;

    /** @param userInfo {@code NAME:PASSWORD}; empty for no authentication */
    RestSchemaClient(List<String> urls, String userInfo) {
        this.urls = urls;
        this.userInfo = userInfo;
    }

    @Override
    public Registered register(Registration registration) {
        return post(registration, "/versions");
    }

    @Override
    public Registered lookUp(Registration registration) {
        return post(registration, "");
    }

    private Registered post(Registration registration, String suffix) {
        JsonNode version = send(
                        path(registration.subject()) + suffix + "?normalize=" + registration.normalize(),
                        registration.source().toJson())
                .orElseThrow(() -> new RegistryException(
                        ErrorCode.SCHEMA_NOT_FOUND,
                        "subject " + registration.subject() + " does not have the record's schema"));
        return new Registered(version.required("id").asInt(), Contract.fromJson(version));
    }

    @Override
    public Optional<Fetched> byId(SchemaId id, String subject) {
        String path = id.isGuid()
                ? "/schemas/guids/" + id
                : "/schemas/ids/" + id + "?subject=" + URLEncoder.encode(subject, UTF_8);
        return send(path, null).map(json -> {
            SchemaSource source =
                    SchemaSource.fromJson(json).resolvedIn(json.path("subject").asText(""));
            RegistryState referenced = new RegistryState();
            fetchReferences(source, referenced, new HashSet<>());
            return new Fetched(new SchemaParser().parseStored(referenced, source), source.contract());
        });
    }

    private void fetchReferences(SchemaSource source, RegistryState state, Set<Reference> seen) {
        for (Reference reference : source.references()) {
            if (seen.add(reference) && seen.size() <= SchemaParser.MAX_IMPORTS) {
                send(path(reference.subject()) + "/versions/" + reference.version() + "?deleted=true", null)
                        .map(SchemaSource::fromJson)
                        .ifPresent(target -> {
                            state.apply(new Change.PutVersion(new SubjectVersion(
                                    reference.subject(), reference.version(), seen.size(), target, false, Map.of())));
                            fetchReferences(target.resolvedIn(reference.subject()), state, seen);
                        });
            }
        }
    }

    private static String path(String subject) {
        return "/subjects/" + URLEncoder.encode(subject, UTF_8).replace("+", "%20");
    }

    /**
     * @param body null for a GET
     * @return empty for the status 404
     */
    private Optional<JsonNode> send(String path, JsonNode body) {
        IOException failure = null;
        for (String url : urls) {
            try {
                return exchange(URI.create(url.replaceFirst("/+$", "") + path), body);
            } catch (IOException e) {
                failure = e;
            }
        }
        throw new RegistryException(
                ErrorCode.STORE_FAILED,
                "schema.registry.url: " + failure + "; remove the setting to use the built-in registry",
                failure);
    }

    private Optional<JsonNode> exchange(URI uri, JsonNode body) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
        connection.setConnectTimeout(TIMEOUT_MS);
        connection.setReadTimeout(TIMEOUT_MS);
        connection.setInstanceFollowRedirects(false);
        connection.setRequestProperty("Accept", "application/json");
        if (!userInfo.isEmpty()) {
            connection.setRequestProperty(
                    "Authorization", "Basic " + Base64.getEncoder().encodeToString(userInfo.getBytes(UTF_8)));
        }
        if (body != null) {
            connection.setDoOutput(true);
            connection.setRequestProperty("Content-Type", "application/json");
            try (OutputStream out = connection.getOutputStream()) {
                out.write(Json.bytes(body));
            }
        }
        int status = connection.getResponseCode();
        try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            byte[] response = in == null ? new byte[0] : in.readNBytes(MAX_RESPONSE_BYTES);
            if (status == 200 || status == 404) {
                return status == 200 ? Optional.of(Json.parse(response)) : Optional.empty();
            }
            String problem = "the registry answered " + status + " "
                    + new String(response, 0, Math.min(response.length, 2000), UTF_8);
            if (status >= 500) {
                throw new IOException(problem);
            }
            throw new RegistryException(ErrorCode.INVALID_REQUEST, problem);
        }
    }
}
