package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class KafkaToolSyntaxTest {

    private static final CommandLine ALL = new CommandLine(new Main());

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "create | topic --bootstrap-server b:1 --create --topic t --partitions 2 --replication-factor 1"
                        + " --config retention.ms=1 --command-config c",
                "list | topic --list --exclude-internal --bootstrap-server b:1",
                "delete | topic --delete --topic t",
                "describe | group --describe --group g",
                "reset | group --reset-offsets --group g --all-topics --to-earliest --execute",
                "produce | produce --broker-list b:1 --topic t --producer.config c",
                "consume | consume --topic t --from-beginning --max-messages 1 --group g --consumer.config c"
                        + " --isolation-level read_committed",
                "consume | consume --topic t --partition 0 --offset earliest",
                "revoke | acl --remove --allow-principal User:a --operation Read --topic t --force"
            })
    void acceptsTheSyntaxOfKafkasTools(String command, String commandLine) {
        assertThat(ALL.parseArgs(KafkaToolSyntax.withSubcommand(commandLine.split(" ")))
                        .asCommandLineList()
                        .getLast()
                        .getCommandName())
                .isEqualTo(command);
    }

    @Test
    void argumentsOfASubcommandAreLeftAlone() {
        assertThat(KafkaToolSyntax.withSubcommand("topic", "describe", "--", "--delete"))
                .containsExactly("topic", "describe", "--", "--delete");
    }

    @Test
    void aNameIsRequiredAndMustNotContradictItself() {
        assertThat(KafkaToolSyntax.names(ALL, "topic", List.of("a"), List.of("b")))
                .containsExactly("a", "b");
        assertThatThrownBy(() -> KafkaToolSyntax.name(ALL, "topic", null, null))
                .hasMessageContaining("the topic is missing");
        assertThatThrownBy(() -> KafkaToolSyntax.name(ALL, "topic", "a", "b")).hasMessageContaining("both a and b");
    }

    @Test
    void topicSettingsTakeUnits() {
        assertThat(Topics.withoutUnits(
                        ALL,
                        Map.of(
                                "retention.ms",
                                "7d",
                                "segment.bytes",
                                "64MiB",
                                "retention.bytes",
                                "-1",
                                "cleanup.policy",
                                "compact")))
                .isEqualTo(Map.of(
                        "retention.ms",
                        "604800000",
                        "segment.bytes",
                        "67108864",
                        "retention.bytes",
                        "-1",
                        "cleanup.policy",
                        "compact"));
        assertThatThrownBy(() -> Topics.withoutUnits(ALL, Map.of("retention.bytes", "1GB")))
                .hasMessageContainingAll("1073741824", "1000000000");
    }
}
