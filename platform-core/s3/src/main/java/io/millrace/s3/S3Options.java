package io.millrace.s3;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** A store's validated options, and the clients that they describe. No error repeats an option's value. */
final class S3Options {

    private static final List<String> NAMES =
            List.of("endpoint", "region", "access.key", "secret.key", "path.style", "timeout.ms");
    private static final int MAX_CONNECTIONS = 64;

    private final Map<String, String> options;
    private final Optional<URI> endpoint;
    private final Duration timeout;

    S3Options(Map<String, String> options) {
        this.options = Map.copyOf(options);
        for (String name : options.keySet()) {
            if (!NAMES.contains(name)) {
                throw new IllegalArgumentException("unknown S3 option " + name + "; choose from " + NAMES);
            }
        }
        if (options.containsKey("access.key") != options.containsKey("secret.key")) {
            throw new IllegalArgumentException(
                    "only one of the S3 options access.key and secret.key is set; set both or neither");
        }
        require("access.key", "[!-~]+", "the key without spaces or line breaks");
        require("secret.key", "\\S(.*\\S)?", "the key without surrounding spaces or line breaks");
        require("region", "[\\w-]+", "a name such as eu-west-1");
        require("path.style", "(?i)true|false", "true or false");
        require("timeout.ms", "[1-9]\\d{0,8}", "a positive number of milliseconds");
        timeout = Duration.ofMillis(Long.parseLong(options.getOrDefault("timeout.ms", "30000")));
        endpoint = Stream.of(
                        options.get("endpoint"),
                        System.getenv("AWS_ENDPOINT_URL_S3"),
                        System.getenv("AWS_ENDPOINT_URL"))
                .filter(url -> url != null && !url.isEmpty())
                .findFirst()
                .map(S3Options::parseEndpoint);
    }

    private void require(String name, String pattern, String expected) {
        if (options.containsKey(name) && !options.get(name).matches(pattern)) {
            throw new IllegalArgumentException("the S3 option " + name + " is invalid; give " + expected);
        }
    }

    private static URI parseEndpoint(String url) {
        try {
            URI uri = URI.create(url);
            if (url.matches("https?://[^@?#]+") && uri.getHost() != null) {
                return uri;
            }
        } catch (IllegalArgumentException _) {
            // Its message repeats the URL, which may hold a password.
        }
        throw new IllegalArgumentException(
                "the S3 endpoint is invalid; give a URL such as https://host:9000, without user or password");
    }

    Optional<URI> endpoint() {
        return endpoint;
    }

    SdkHttpClient httpClient() {
        SdkHttpClient http = Apache5HttpClient.builder()
                .maxConnections(MAX_CONNECTIONS)
                .connectionTimeout(timeout.dividedBy(3).plusMillis(1))
                .connectionAcquisitionTimeout(timeout)
                .socketTimeout(timeout)
                .build();
        boolean hasProxy = ProxyConfiguration.builder().build().host() != null;
        return new StallGuard(hasProxy ? http : new LargeUploads(http, MAX_CONNECTIONS, timeout), timeout);
    }

    /** May block, because the SDK asks the instance metadata service for a region that nothing else names. */
    S3Client client(SdkHttpClient http) {
        S3ClientBuilder builder = S3Client.builder()
                .httpClient(http)
                .credentialsProvider(credentials())
                .putAuthScheme(new UnsignedPayloads())
                .forcePathStyle(option("path.style").map(Boolean::valueOf).orElse(endpoint.isPresent()))
                // Many compatible stores reject the SDK's default: chunked bodies with a checksum in the trailer.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .overrideConfiguration(client ->
                        client.retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                .maxAttempts(3)
                                // S3 asks to repeat a conditional write that met a concurrent one.
                                .retryOnException(e -> e instanceof S3Exception s3 && s3.statusCode() == 409)
                                .build()));
        endpoint.ifPresent(builder::endpointOverride);
        option("region")
                .map(Region::of)
                .or(() -> endpoint.map(_ -> localRegion()))
                .ifPresent(builder::region);
        return builder.build();
    }

    /** A compatible store has nothing to do with the region of the machine, and most accept any. */
    private static Region localRegion() {
        return new AwsRegionProviderChain(
                        new SystemSettingsRegionProvider(), new AwsProfileRegionProvider(), () -> Region.US_EAST_1)
                .getRegion();
    }

    private AwsCredentialsProvider credentials() {
        return options.containsKey("access.key")
                ? StaticCredentialsProvider.create(
                        AwsBasicCredentials.create(options.get("access.key"), options.get("secret.key")))
                : DefaultCredentialsProvider.builder().build();
    }

    private Optional<String> option(String name) {
        return Optional.ofNullable(options.get(name));
    }
}
