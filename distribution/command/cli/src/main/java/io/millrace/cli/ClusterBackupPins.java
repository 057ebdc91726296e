package io.millrace.cli;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "backup-pins",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = "List the backups that keep remote segments from being deleted, or release one.")
final class ClusterBackupPins implements Callable<Integer> {

    @Option(
            names = "--release",
            paramLabel = "REPOSITORY",
            description = "Let the cluster delete what only this backup needs. Its generations may then be incomplete.")
    private String repository;

    @Mixin
    private RestTarget target;

    @Mixin
    private Output output;

    @Override
    public Integer call() throws IOException {
        if (repository != null) {
            target.rest().send("DELETE", "/backup-pins/" + Rest.encode(repository), null);
            return output.printResult("Released the pin of " + repository, Map.of("repository", repository));
        }
        List<?> pins = (List<?>) target.rest().get("/backup-pins");
        return output.printTable(
                pins.stream().map(pin -> (Map<?, ?>) pin).toList(), "repository", "location", "partitions", "updated");
    }
}
