package io.millrace.itest.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.RawConnection;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.requests.SyncGroupResponse;

/** A group whose only member has a non-consumer assignment, as Connect workers and schema registries do. */
final class OtherGroup {

    /** The last JoinGroup version that admits a member without a second request. */
    private static final short VERSION = 3;

    private static final int SESSION_MS = 600_000;

    private OtherGroup() {}

    /** The broker's group coordinator must be loaded. The member stays for ten minutes. */
    static void join(int port, String group, String protocolType) throws IOException {
        JoinGroupRequestData join = new JoinGroupRequestData()
                .setGroupId(group)
                .setProtocolType(protocolType)
                .setSessionTimeoutMs(SESSION_MS)
                .setRebalanceTimeoutMs(SESSION_MS);
        join.protocols().add(new JoinGroupRequestProtocol().setName("v0"));
        try (RawConnection broker = new RawConnection(port)) {
            JoinGroupResponse joined =
                    (JoinGroupResponse) broker.receive(broker.send(new JoinGroupRequest(join, VERSION)));
            assertThat(joined.error()).isEqualTo(Errors.NONE);
            String member = joined.data().memberId();
            SyncGroupRequestData sync = new SyncGroupRequestData()
                    .setGroupId(group)
                    .setMemberId(member)
                    .setGenerationId(joined.data().generationId())
                    .setAssignments(List.of(
                            new SyncGroupRequestAssignment().setMemberId(member).setAssignment(new byte[] {0, 0, 9})));
            assertThat(((SyncGroupResponse) broker.receive(broker.send(new SyncGroupRequest(sync, VERSION)))).error())
                    .isEqualTo(Errors.NONE);
        }
    }
}
