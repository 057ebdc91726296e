package io.millrace.cli;

import static io.millrace.cli.Topics.row;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "config",
        mixinStandardHelpOptions = true,
        description =
                "Show or change the settings of a consumer, share or streams group. The group need not exist yet.")
final class GroupConfig implements Callable<Integer> {

    @Mixin
    private KafkaTarget target;

    @Mixin
    private Output output;

    @Parameters(index = "0", paramLabel = "GROUP")
    private String name;

    @Parameters(
            index = "1..*",
            paramLabel = "KEY=VALUE",
            description = "Settings to change, such as share.auto.offset.reset=earliest.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(names = "--unset", paramLabel = "KEY", description = "Reset a setting to its default. Repeatable.")
    private List<String> unset = new ArrayList<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, name);
        List<AlterConfigOp> changes = new ArrayList<>();
        settings.forEach(
                (key, value) -> changes.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
        unset.forEach(key -> changes.add(new AlterConfigOp(new ConfigEntry(key, null), AlterConfigOp.OpType.DELETE)));
        try (Admin admin = target.admin()) {
            if (!changes.isEmpty()) {
                KafkaResults.await(
                        admin.incrementalAlterConfigs(Map.of(group, changes)).all());
                return output.printResult("changed " + name, row("name", name, "changed", true));
            }
            List<Map<String, Object>> rows =
                    KafkaResults.await(admin.describeConfigs(List.of(group)).all()).get(group).entries().stream()
                            .sorted(Comparator.comparing(ConfigEntry::name))
                            .map(entry -> row(
                                    "setting",
                                    entry.name(),
                                    "value",
                                    entry.value(),
                                    "source",
                                    entry.source() == ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG
                                            ? "group"
                                            : "default"))
                            .toList();
            return output.printTable(rows, "setting", "value", "source");
        }
    }
}
