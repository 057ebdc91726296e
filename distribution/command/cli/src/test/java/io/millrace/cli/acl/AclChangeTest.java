package io.millrace.cli.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.AclNames;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclBinding;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class AclChangeTest {

    private static AclChange parsed(String arguments) {
        return CommandLine.populateCommand(new AclChange(), arguments.split(" "));
    }

    /** The first five are what kafka-acls 4.3 adds for the same options. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--allow-principal User:a --producer --topic t --transactional-id x --idempotent | topic t: write,"
                        + " create, describe; cluster: idempotent-write; transactional-id x: write, describe",
                "--allow-principal User:a --consumer --topic t --group g | topic t: read, describe; group g: read",
                "--deny-principal User:a --deny-host 10.0.0.1 --operation Read --operation DescribeConfigs --topic t |"
                        + " DENY topic t from 10.0.0.1: read, describe-configs",
                "--allow-principal User:a --operation All --group g --resource-pattern-type prefixed | group g*: all",
                "--allow-principal User:a --operation CreateTokens --user-principal User:b | user User:b:"
                        + " create-tokens",
                "a --operation read,write --topic stock,orders* | topic orders*: read, write; topic stock: read, write"
            })
    void optionsMeanWhatTheyDoInKafka(String arguments, String granted) {
        assertThat(AclFormatter.summary(parsed(arguments).toGrant())).isEqualTo(granted);
        assertThat(parsed(arguments).toGrant())
                .allMatch(acl -> acl.entry().principal().equals("User:a"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a --topic t | operation is missing",
                "a --operation read | resource is missing",
                "--operation read --topic t | principal is missing",
                "a --operation write --group g | no operation write",
                "a --operation raed --topic t | 'raed'",
                "a --operation read --topic a*b | not a topic name",
                "a --operation read --topic a, | not a topic name",
                "a --consumer --topic t | requires --group",
                "a --producer --topic t --group g | does not apply to --group",
                "a --operation read --topic t --allow-host example.org | not an IP address",
                "a --operation read --topic t --deny-host 10.0.0.1 | --deny-principal",
                "user:a --operation read --topic t | use User:a",
                "a --operation read --topic t --resource-pattern-type match | for list only"
            })
    void anAclThatCouldNeverMatchIsRejected(String arguments, String expectedError) {
        assertThatThrownBy(() -> parsed(arguments).toGrant())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(expectedError);
    }

    @Test
    void revokesOnlyMatchingAcls() {
        List<AclBinding> existing = new ArrayList<>(
                parsed("a b --operation read,write --topic t,t*").toGrant());
        existing.addAll(
                parsed("--deny-principal a --operation delete --topic t").toGrant());
        assertThat(parsed("a --topic t --operation read").toRevoke(existing, false))
                .containsExactlyElementsOf(
                        parsed("a --topic t --operation read").toGrant());
        assertThat(AclFormatter.summary(parsed("a --topic t*").toRevoke(existing, false)))
                .isEqualTo("topic t*: read, write");
        assertThat(AclFormatter.summary(parsed("a").toRevoke(existing, true)))
                .as("a DENY stays")
                .isEqualTo("topic t: read, write; topic t*: read, write");
        assertThat(parsed("a --topic t --allow-host 10.0.0.1").toRevoke(existing, false))
                .isEmpty();
        assertThatThrownBy(() -> parsed("a").toRevoke(existing, false)).hasMessageContaining("--all");
    }

    @Test
    void aListOfTopicsIsSplit() {
        assertThat(AclNames.topics(List.of("stock, orders*", "*"))).containsExactly("stock", "orders*", "*");
    }
}
