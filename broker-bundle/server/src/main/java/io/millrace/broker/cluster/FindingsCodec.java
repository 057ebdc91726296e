package io.millrace.broker.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.api.health.HealthCheck.State;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The response to {@code Call.STALLS}: a line per finding, with kind, name and detail separated by tabs. */
final class FindingsCodec {

    private FindingsCodec() {}

    static byte[] encode(List<Finding> findings) {
        return findings.stream()
                .map(finding -> Stream.of(finding.kind(), finding.name(), finding.detail())
                        .map(field -> field.replaceAll("[\\t\\r\\n]", " "))
                        .collect(Collectors.joining("\t")))
                .collect(Collectors.joining("\n"))
                .getBytes(UTF_8);
    }

    static List<Finding> decode(ByteBuffer response) {
        return UTF_8.decode(response)
                .toString()
                .lines()
                .map(line -> line.split("\t", -1))
                .map(fields -> new Finding(fields[0], fields[1], State.DEGRADED, fields[2]))
                .toList();
    }
}
