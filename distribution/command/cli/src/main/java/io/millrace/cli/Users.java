package io.millrace.cli;

import io.millrace.admin.AclNames;
import io.millrace.api.text.Line;
import io.millrace.api.text.LineReader;
import io.millrace.cli.acl.AclFormatter;
import io.millrace.cli.record.Printable;
import io.millrace.cli.security.Passwords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourceType;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "user",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = "Add, list or remove users, and grant them access to topics.")
final class Users implements Runnable {

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(System.out);
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "List users. On a terminal, also shows their ACLs. Super users need no ACLs.")
    int list(
            @Mixin KafkaTarget target,
            @Mixin Output output,
            @Option(names = "--rights", description = "Show the ACLs even if the output is redirected.")
                    boolean showAcls)
            throws IOException, InterruptedException {
        // Scripts read one name from each line.
        boolean namesOnly = !showAcls && !output.isJson() && !Terminal.isOutputTerminal();
        List<String> names = ((List<?>) target.node().get("/users"))
                .stream().map(String::valueOf).toList();
        Collection<AclBinding> acls = namesOnly || names.isEmpty() ? null : acls(target);
        int width = names.stream().mapToInt(String::length).max().orElse(0);
        List<Map<String, Object>> rows = new ArrayList<>();
        for (String name : names) {
            List<AclBinding> userAcls = acls == null
                    ? null
                    : acls.stream()
                            .filter(acl -> Set.of("User:" + name, "User:*")
                                    .contains(acl.entry().principal()))
                            .toList();
            if (output.isJson()) {
                rows.add(Topics.row("name", name, "acls", userAcls == null ? null : AclFormatter.rows(userAcls)));
            } else {
                // Not a table, which would truncate the ACLs on a terminal.
                System.out.println(Printable.of(
                        userAcls == null
                                ? name
                                : name
                                        + " ".repeat(width - name.length() + 2)
                                        + (userAcls.isEmpty()
                                                ? "no ACLs, so no permissions unless in super.users"
                                                : AclFormatter.summary(userAcls))));
            }
        }
        return output.isJson() ? output.printJson(rows) : 0;
    }

    /** @return null if the ACLs cannot be read, as when only the REST port is reachable; the names are still listed */
    private static Collection<AclBinding> acls(KafkaTarget target) throws InterruptedException {
        try (Admin admin = target.nodeAdmin()) {
            return Acls.describeAll(admin);
        } catch (IOException e) {
            System.err.println("warning: cannot list ACLs: " + e.getMessage());
            return null;
        }
    }

    @Command(
            name = "add",
            sortOptions = false,
            mixinStandardHelpOptions = true,
            description = {
                "Add a user, or change a user's password. Without --password-stdin, generates a random password and"
                        + " prints it.",
                "To change a user's permissions and keep the password, use 'millrace acl grant'."
            })
    int add(
            @Mixin KafkaTarget target,
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = "--read",
                            paramLabel = "TOPIC",
                            description =
                                    "Allow reading the topic with any consumer group. TOPIC* is a prefix. Repeatable"
                                            + " or comma-separated.")
                    List<String> readable,
            @Option(
                            names = "--write",
                            paramLabel = "TOPIC",
                            description = "Allow writing to and creating the topic. Same format as --read.")
                    List<String> writable,
            @Option(
                            names = "--transactional-id",
                            paramLabel = "ID",
                            split = ",",
                            description = "Allow transactions with this transactional id. Same format as --read.")
                    List<String> ids,
            @Option(
                            names = "--password-stdin",
                            description = "Read the password from the first line of standard input.")
                    boolean passwordFromStdin)
            throws IOException, InterruptedException {
        List<String> read;
        List<String> write;
        List<AclBinding> transactions;
        try {
            read = AclNames.topics(readable == null ? List.of() : readable);
            write = AclNames.topics(writable == null ? List.of() : writable);
            transactions = Stream.ofNullable(ids)
                    .flatMap(List::stream)
                    .map(id -> new AclBinding(
                            AclNames.resource(ResourceType.TRANSACTIONAL_ID, id.strip(), null),
                            new AccessControlEntry("User:" + name, "*", AclOperation.WRITE, AclPermissionType.ALLOW)))
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new CommandLine.ParameterException(spec.subcommands().get("add"), e.getMessage(), e);
        }
        String password = passwordFromStdin ? firstLine() : Passwords.random();
        if (password == null || password.isBlank()) {
            throw new IOException("no password on standard input; pass it like this: echo PASSWORD | millrace user add "
                    + name + " --password-stdin");
        }
        Rest node = target.node();
        // Done first, so that a failure cannot leave a user with a new password that was never printed.
        if (!transactions.isEmpty()) {
            try (Admin admin = target.nodeAdmin()) {
                Acls.create(admin, transactions);
            }
        }
        node.sendJson("PUT", "/users/" + Rest.encode(name), Map.of("password", password, "read", read, "write", write));
        System.out.println(
                passwordFromStdin
                        ? "user " + name + " can now authenticate"
                        : "user " + name + " has the password " + password);
        return 0;
    }

    @Command(
            name = "remove",
            mixinStandardHelpOptions = true,
            description = "Remove a user and its ALLOW ACLs. Its open connections are not closed.")
    int remove(@Mixin RestTarget target, @Parameters(paramLabel = "NAME") String name) throws IOException {
        target.rest().send("DELETE", "/users/" + Rest.encode(name), null);
        System.out.println("removed " + name);
        return 0;
    }

    private static String firstLine() throws IOException {
        try {
            Line line = new LineReader(System.in).next();
            return line == null ? null : line.text();
        } catch (IllegalArgumentException e) {
            throw new IOException("standard input: " + e.getMessage(), e);
        }
    }
}
