package io.millrace.cli;

import io.millrace.admin.AclNames;
import io.millrace.cli.acl.AclChange;
import io.millrace.cli.acl.AclFormatter;
import io.millrace.cli.acl.AclResources;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace acl}, through Kafka's admin API. */
@Command(
        name = "acl",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = "List, grant and revoke ACLs.")
final class Acls implements Runnable {

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(System.out);
    }

    @Command(
            name = "list",
            sortOptions = false,
            mixinStandardHelpOptions = true,
            description = "List ACLs, optionally filtered by principal or resource.")
    int list(
            @Parameters(paramLabel = "PRINCIPAL", arity = "0..*", description = "A user name, or TYPE:NAME.")
                    List<String> parameters,
            @Option(
                            names = "--principal",
                            paramLabel = "PRINCIPAL",
                            description = "Alternative to the positional parameter. Repeatable.")
                    List<String> options,
            @Mixin AclResources resources,
            @Mixin KafkaTarget target,
            @Mixin Output output)
            throws IOException, InterruptedException {
        List<String> principals = parseOrFail(
                "list",
                () -> Stream.of(parameters, options)
                        .flatMap(Stream::ofNullable)
                        .flatMap(List::stream)
                        .map(AclNames::principal)
                        .toList());
        List<ResourcePatternFilter> filters = parseOrFail("list", resources::filters);
        try (Admin admin = target.admin()) {
            return print(
                    output,
                    describeAll(admin).stream()
                            .filter(acl -> principals.isEmpty()
                                    || principals.contains(acl.entry().principal()))
                            .filter(acl -> filters.stream().anyMatch(filter -> filter.matches(acl.pattern())))
                            .toList());
        }
    }

    @Command(
            name = "grant",
            sortOptions = false,
            mixinStandardHelpOptions = true,
            description = "Add ACLs and print them.")
    int grant(@Mixin AclChange change, @Mixin KafkaTarget target, @Mixin Output output)
            throws IOException, InterruptedException {
        Collection<AclBinding> acls = parseOrFail("grant", change::toGrant);
        try (Admin admin = target.admin()) {
            create(admin, acls);
            return print(output, acls);
        }
    }

    @Command(
            name = "revoke",
            sortOptions = false,
            mixinStandardHelpOptions = true,
            description = "Delete ACLs and print them. Without --operation, deletes all of the principal's ACLs on the"
                    + " resource. Fails if no ACL matches.")
    int revoke(
            @Mixin AclChange change,
            @Option(names = "--all", description = "Revoke the principal's ACLs on all resources.") boolean all,
            @Option(names = "--dry-run", description = "Only print what would be deleted.") boolean dryRun,
            @Option(names = "--force", description = "Warn instead of failing if no ACL matches.") boolean lenient,
            @Mixin KafkaTarget target,
            @Mixin Output output)
            throws IOException, InterruptedException {
        parseOrFail("revoke", () -> change.toRevoke(List.of(), all));
        try (Admin admin = target.admin()) {
            List<AclBinding> acls = change.toRevoke(describeAll(admin), all);
            if (acls.isEmpty()) {
                String message =
                        "no ACL matches, so nothing was revoked; 'millrace acl list' shows the ACLs; specify a prefix"
                                + " or * exactly as it was granted";
                if (!lenient) {
                    throw new IOException(message);
                }
                System.err.println("warning: " + message);
            }
            return print(
                    output,
                    dryRun || acls.isEmpty()
                            ? acls
                            : await(admin.deleteAcls(acls.stream()
                                            .map(AclBinding::toFilter)
                                            .toList())
                                    .all()));
        }
    }

    static Collection<AclBinding> describeAll(Admin admin) throws IOException, InterruptedException {
        return await(admin.describeAcls(AclBindingFilter.ANY).values());
    }

    static void create(Admin admin, Collection<AclBinding> acls) throws IOException, InterruptedException {
        await(admin.createAcls(acls).all());
    }

    private static <T> T await(KafkaFuture<T> future) throws IOException, InterruptedException {
        try {
            return KafkaResults.await(future);
        } catch (IOException e) {
            if (e.getCause() instanceof SecurityDisabledException) {
                throw new IOException(
                        "the cluster has no authorizer, so it has no ACLs and allows all operations; run 'millrace"
                                + " secure' to enable ACLs",
                        e.getCause());
            }
            if (e.getCause() instanceof ClusterAuthorizationException) {
                throw new IOException(
                        "not authorized: listing ACLs requires the Describe permission on the cluster, and changing"
                                + " them requires Alter",
                        e.getCause());
            }
            throw e;
        }
    }

    private <T> T parseOrFail(String command, Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw new CommandLine.ParameterException(spec.subcommands().get(command), e.getMessage(), e);
        }
    }

    private static int print(Output output, Collection<AclBinding> acls) {
        return output.printTable(
                AclFormatter.rows(acls), "principal", "permission", "operation", "resource", "name", "pattern", "host");
    }
}
