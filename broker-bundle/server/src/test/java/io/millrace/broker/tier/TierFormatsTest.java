package io.millrace.broker.tier;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Objects outlive releases, so these texts must stay readable. */
class TierFormatsTest {

    private static final String NAME = "00000000000000000010-00000000000000000020-3-00000000000000ff";
    private static final String PAGE = "00000000000000000000-00000000000000000010-2-0000000000000001";
    private static final String MANIFEST = """
        millrace-manifest version=1
        partition sequence=9 leaderEpoch=3 generation=0 start=4
        epoch epoch=2 start=0
        page name=%s end=10
        segment name=%s base=10 end=20 bytes=700 maxTimestamp=-1 retentionTime=55
        """.formatted(PAGE, NAME);
    private static final String INDEX = """
        millrace-index version=1
        chunk position=0 bytes=700 base=10 end=20 maxTimestamp=55 crc32c=-7
        aborted producer=8 first=5 last=31
        epoch epoch=2 start=0
        producers snapshot=AQI=
        """;
    private static final String PIN = """
        millrace-pin version=1
        backup location=s3://bucket sequence=6
        range topic=AAAAAAAAAAEAAAAAAAAAAQ partition=2 start=19 end=40
        """;

    @Test
    void version1IsReadAndWritten() throws IOException {
        Manifest manifest = new Manifest(
                9,
                3,
                0,
                4,
                List.of(new RemoteSegment(NAME, 10, 20, 700, -1, 55)),
                List.of(new EpochStart(2, 0)),
                List.of(new Manifest.Page(PAGE, 10)));
        RemoteIndex index = new RemoteIndex(
                List.of(new RemoteIndex.Chunk(0, 700, 10, 20, 55, -7)),
                List.of(new RemoteIndex.Aborted(8, 5, 31)),
                List.of(new EpochStart(2, 0)),
                ByteBuffer.wrap(new byte[] {1, 2}));
        Pin pin = new Pin("s3://bucket", 6, List.of(new Pin.Range(new Uuid(1, 1), 2, 19, 40)));

        assertThat(Manifest.decode("key", sealed(MANIFEST))).isEqualTo(manifest);
        assertThat(RemoteIndex.decode("key", sealed(INDEX))).isEqualTo(index);
        assertThat(Pin.decode("key", sealed(PIN))).isEqualTo(pin);
        assertThat(List.of(manifest.encode(), index.encode(), pin.encode()))
                .containsExactly(sealed(MANIFEST), sealed(INDEX), sealed(PIN));
    }

    @Test
    void aPinHoldsTheSegmentsThatOverlapItInItsPartitionOnly() throws IOException {
        Pin pin = Pin.decode("key", sealed(PIN));
        String prefix = "cluster/AAAAAAAAAAEAAAAAAAAAAQ/";

        assertThat(pin.holds(prefix + "2/segments/" + NAME + ".index")).isTrue();
        assertThat(List.of("1/segments/" + NAME + ".log", "2/segments/" + PAGE + ".log", "2/pages/" + NAME))
                .noneMatch(key -> pin.holds(prefix + key));
    }

    @Test
    void unknownFieldsAreSkippedAndALaterVersionIsRejected() throws IOException {
        assertThat(Pin.decode("key", sealed(PIN.replace("end=40", "end=40 color=red") + "note text=new\n")))
                .isEqualTo(Pin.decode("key", sealed(PIN)));
        assertThatThrownBy(() -> Pin.decode("key", sealed(PIN.replace("version=1", "version=2"))))
                .hasMessageContaining("version 2");
        assertThatThrownBy(() -> Pin.decode("key", sealed(MANIFEST))).isInstanceOf(IOException.class);
    }

    @Test
    void everyChangedByteAndEveryTruncationIsDetected() {
        byte[] whole = sealed(MANIFEST);
        for (int at = 0; at < whole.length; at++) {
            byte[] changed = whole.clone();
            changed[at] ^= 1;
            for (byte[] damaged : List.of(changed, Arrays.copyOf(whole, at))) {
                assertThatThrownBy(() -> Manifest.decode("key", damaged))
                        .hasMessageStartingWith("object key is damaged");
            }
        }
    }

    @Test
    void anyTextWithAValidChecksumIsDecodedOrRejectedByName() {
        Random random = new Random(1);
        for (int round = 0; round < 3_000; round++) {
            StringBuilder text = new StringBuilder(List.of(MANIFEST, INDEX, PIN).get(round % 3));
            int at = random.nextInt(text.length() - 5);
            text.replace(
                    at,
                    at + random.nextInt(5),
                    List.of("", " ", "=", "\n", "-", "9999999999999").get(random.nextInt(6)));
            byte[] bytes = sealed(text.toString());
            try {
                switch (round % 3) {
                    case 0 -> Manifest.decode("key", bytes);
                    case 1 -> RemoteIndex.decode("key", bytes);
                    default -> Pin.decode("key", bytes);
                }
            } catch (IOException e) {
                assertThat(e).hasMessageStartingWith("object key is damaged");
            }
        }
    }

    private static byte[] sealed(String body) {
        CRC32C crc = new CRC32C();
        crc.update(body.getBytes(US_ASCII));
        return (body + "checksum crc32c=%08x\n".formatted(crc.getValue())).getBytes(US_ASCII);
    }
}
