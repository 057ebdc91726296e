package io.millrace.connect.converters;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

class JsonBytesTest {

    @Test
    void doublesAreWrittenLikeDoubleToString() {
        Random random = new Random(1);
        for (int i = 0; i < 40_000; i++) {
            double decimal = random.nextLong(-100_000_000_000L, 100_000_000_000L) / Math.pow(10, random.nextInt(12));
            for (double number : new double[] {
                decimal,
                Math.nextUp(decimal),
                random.nextInt(20_000_000) * 0.25,
                random.nextGaussian(),
                Double.longBitsToDouble(random.nextLong())
            }) {
                assertWritten(number);
            }
        }
        for (double number : new double[] {
            0,
            -0.0,
            1,
            -1,
            0.001,
            0.002,
            0.0009,
            0.0010000000000000002,
            9_999_999,
            9_999_999.999,
            9_999_999.9995,
            1e7,
            1e300,
            Double.MIN_VALUE
        }) {
            assertWritten(number);
        }
    }

    private static void assertWritten(double number) {
        if (Double.isFinite(number)) {
            JsonBytes json = new JsonBytes();
            json.writeDouble(number);
            assertThat(new String(json.toArray(), StandardCharsets.US_ASCII)).isEqualTo(Double.toString(number));
        }
    }
}
