package io.millrace.itest.security;

import static io.millrace.itest.support.SecuredNode.ADMIN;
import static io.millrace.itest.support.SecuredNode.ANONYMOUS;

import io.millrace.itest.security.AccessRow.Level;
import io.millrace.itest.support.SecuredNode;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Sends every {@link AccessRow} as every kind of user, and reports responses that contradict the table. */
final class AccessTable {

    static final String NOBODY = "nobody";
    static final String READER = "reader";
    static final String MONITOR = "monitor";

    /** Version 3 of the REST proxy returns the status of each record in the body. */
    private static final Pattern DENIED_IN_BODY = Pattern.compile("\"error_code\":403");

    private static final Pattern NO_ROUTE = Pattern.compile("no resource at|HTTP 404 Not Found");
    private static final String RECORD = "\"confidential-record\"";

    /** An authorizer setting, and what a user without ACLs may do under it. */
    enum Setting {
        DEFAULT("allow.everyone.if.no.acl.found=false", EnumSet.of(Level.PUBLIC, Level.LOGIN)),
        NO_AUTHORIZER("authorizer.class.name=", EnumSet.allOf(Level.class)),
        /** Only the reader's topic and groups have ACLs. */
        ALLOW_IF_NO_ACL(
                "allow.everyone.if.no.acl.found=true",
                EnumSet.of(Level.PUBLIC, Level.LOGIN, Level.DESCRIBE, Level.ADMIN));

        private final String option;
        private final Set<Level> grantedToAll;

        Setting(String option, Set<Level> grantedToAll) {
            this.option = option;
            this.grantedToAll = grantedToAll;
        }

        String option() {
            return option;
        }
    }

    private final SecuredNode node;
    private final Setting setting;
    private final Map<String, String> names = new HashMap<>(Map.ofEntries(
            Map.entry("topic", "orders"),
            Map.entry("group", "billing"),
            Map.entry("0", "0"),
            Map.entry("instance", "instance"),
            Map.entry("absent", "absent"),
            Map.entry("connector", "absent"),
            Map.entry("class", "JdbcSinkConnector"),
            Map.entry("page", "login.html"),
            Map.entry("setting", "retention.ms"),
            Map.entry("release", "release"),
            Map.entry("records", "records"),
            Map.entry("sha256", "0".repeat(64))));

    /** Creates the users, the topic and the group that the table refers to. */
    AccessTable(SecuredNode node, Setting setting) throws Exception {
        this.node = node;
        this.setting = setting;
        names.put("subject", "orders-value");
        node.addUser(NOBODY, "");
        node.addUser(MONITOR, "");
        node.addUser(READER, setting == Setting.NO_AUTHORIZER ? "" : ", \"read\": [\"orders\"]");
        try (Admin admin = node.admin()) {
            names.put("cluster", admin.describeCluster().clusterId().get());
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
            admin.alterConsumerGroupOffsets(
                            "billing", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
            if (setting == Setting.DEFAULT) {
                admin.createAcls(List.of(new AclBinding(
                                new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
                                new AccessControlEntry(
                                        "User:" + MONITOR, "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW))))
                        .all()
                        .get();
            }
        }
        node.succeed("POST", "/topics/orders", "{\"records\": [{\"value\": " + RECORD + "}]}");
    }

    /** Returns the row's target for an existing connector. */
    String target(AccessRow row, String connector) {
        Map<String, String> all = new HashMap<>(names);
        all.put("connector", connector);
        return row.target(all);
    }

    /**
     * Sends all requests, which also deletes the topic and the group.
     *
     * @param responses collects the body of every response
     */
    List<String> violations(List<String> responses) throws Exception {
        List<String> violations = new ArrayList<>();
        for (AccessRow row : AccessRow.all()) {
            // The administrator comes last, since those requests take effect.
            for (String user : List.of(ANONYMOUS, NOBODY, MONITOR, READER, ADMIN)) {
                HttpResponse<String> response = node.send(user, row.method(), row.target(names), row.body());
                responses.add(response.body());
                if (!isExpected(row, user, response)) {
                    violations.add("%s %s as %s: %d %.200s"
                            .formatted(row.method(), row.template(), user, response.statusCode(), response.body()));
                }
            }
        }
        return violations;
    }

    private boolean isExpected(AccessRow row, String user, HttpResponse<String> response) {
        int status = response.statusCode();
        String body = response.body();
        if (!isAllowed(user, Level.READ) && showsRecord(body)) {
            return false;
        }
        boolean isDenied =
                status == 401 || status == 403 || DENIED_IN_BODY.matcher(body).find();
        if (!isAllowed(user, row.level())) {
            return user.equals(ANONYMOUS) ? status == 401 : isDenied && status != 401;
        }
        return !isDenied && status != 405 && !NO_ROUTE.matcher(body).find();
    }

    private static boolean showsRecord(String body) {
        return body.contains(RECORD.replace("\"", ""))
                || body.contains(Base64.getEncoder().encodeToString(RECORD.getBytes(StandardCharsets.UTF_8)));
    }

    private boolean isAllowed(String user, Level level) {
        return switch (user) {
            case ANONYMOUS -> level == Level.PUBLIC;
            case ADMIN -> true;
            case READER -> level == Level.READ || setting.grantedToAll.contains(level);
            case MONITOR -> level == Level.DESCRIBE || setting.grantedToAll.contains(level);
            default -> setting.grantedToAll.contains(level);
        };
    }
}
