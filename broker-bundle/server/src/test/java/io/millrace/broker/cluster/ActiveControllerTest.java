package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.millrace.broker.cluster.ReplicatedMetadata.VersionedImage;
import io.millrace.broker.control.LeaseTimes;
import io.millrace.broker.metadata.MetadataCodec;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.quorum.Member;
import io.millrace.broker.quorum.Quorum;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ActiveControllerTest {

    private static final Member SELF = new Member(1, new Uuid(0, 1), "host:1", true);

    private final ReplicatedMetadata images = new ReplicatedMetadata((_, _, _) -> {}, (_, _, _) -> {});
    private final BlockingQueue<VersionedImage> reconciled = new LinkedBlockingQueue<>();

    /** The elections that an earlier term began may not have been committed, and no later change would retry them. */
    @Test
    void aReelectedControllerReconcilesUnchangedMetadataAgain(@TempDir Path directory) throws InterruptedException {
        byte[] fencedNode = MetadataCodec.encode(
                0,
                List.of(
                        new MetadataRecord.NodeRegistered(1, 1, new Uuid(1, 1), List.of(), null, List.of(), Map.of()),
                        new MetadataRecord.NodeFenced(1, true)));
        try (Quorum quorum = Quorum.bootstrap(directory, SELF, fencedNode, images, (_, _) -> {});
                ActiveController controller = controller(quorum)) {
            controller.onLeaderChange(true);
            VersionedImage first = reconciled.poll(1, TimeUnit.MINUTES);
            assertThat(first).isNotNull();

            controller.onLeaderChange(false);
            controller.onLeaderChange(true);

            assertThat(reconciled.poll(1, TimeUnit.MINUTES)).isSameAs(first);
        }
    }

    private ActiveController controller(Quorum quorum) {
        images.setQuorum(quorum);
        return new ActiveController(
                SELF.node(),
                images,
                quorum,
                LeaseTimes.DEFAULT,
                _ -> false,
                () -> reconciled.add(images.current()),
                new BalancerDriver(images, quorum, null, () -> fail("an unregistered node does not balance")));
    }
}
