package io.millrace.jdbc.type;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The hex strings are PostGIS's {@code ST_AsBinary} and {@code ST_AsHexEWKB} of {@code ST_Point(1, 2, 4326)}. */
class GeometryTest {

    @ParameterizedTest
    @CsvSource({
        "0101000000000000000000f03f0000000000000040, 0101000020E6100000000000000000F03F0000000000000040",
        "0101000020e6100000000000000000f03f0000000000000040, 0101000020E6100000000000000000F03F0000000000000040",
        "00000000013ff00000000000004000000000000000, 0020000001000010E63FF00000000000004000000000000000"
    })
    void aGeographyEmbedsItsSridExactlyOnce(String captured, String written) {
        assertThat(Literal.of(Map.of("wkb", HexFormat.of().parseHex(captured), "srid", 4326L), "geography"))
                .isEqualTo(written);
    }
}
