package io.millrace.hosted.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlatformLibrariesTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        com.fasterxml.jackson.datatype.jdk8.Jdk8Module | none                           | true
        com.fasterxml.jackson.datatype.jdk8.Jdk8Module | /annotation/ /core/ /databind/ | false
        com.fasterxml.jackson.databind.NewerClass      | /databind/                     | false
        com.fasterxml.jackson.databind.ObjectMapper    | /core/                         | false
        com.fasterxml.jackson.databind.ObjectMapper    | /annotation/                   | true
        com.fasterxml.jackson.core.JsonParser          | /databind/                     | true
        com.fasterxml.jackson.annotation.NewerClass    | /annotation/                   | false
        org.apache.kafka.connect.json.JsonConverter    | none                           | true
        org.apache.kafka.connect.json.JsonConverter    | /connect/data/                 | false
        org.osgi.framework.Bundle                      | none                           | false
        """)
    void twoCopiesOfALibraryAreNeverMixed(String missingClass, String ownPackages, boolean isProvided) {
        assertThat(PlatformLibraries.provides(
                        missingClass, file -> Stream.of(ownPackages.split(" ")).anyMatch(file::contains)))
                .isEqualTo(isProvided);
    }
}
