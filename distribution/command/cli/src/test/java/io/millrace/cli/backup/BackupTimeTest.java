package io.millrace.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupTimeTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2026-12-27 09:00Z                        | 2026-12-27T09:00:00Z
            2026-12-27t09:00:07.25z                  | 2026-12-27T09:00:07.250Z
            2026-12-27 09:00:00 UTC                  | 2026-12-27T09:00:00Z
            2026-12-27 10:00:00,5+01                 | 2026-12-27T09:00:00.500Z
            2026-12-27 03:30:00 -0530                | 2026-12-27T09:00:00Z
            2026-12-27T10:00:00+01:00[Europe/Berlin] | 2026-12-27T09:00:00Z
            20261227T090000Z                         | 2026-12-27T09:00:00Z
            """)
    void theUsualFormsAreAccepted(String text, String instant) {
        assertThat(BackupTime.parse(text)).isEqualTo(instant);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2026-12-27 09:00        | has no time zone
            2026-12-27              | has no time zone
            2026-02-30 09:00Z       | is not a time
            2026-12-27 09:00+25:00  | is not a time
            2026-12-27 09:00 CET    | is not a time
            yesterday               | is not a time
            """)
    void otherTextIsRejected(String text, String problem) {
        assertThatThrownBy(() -> BackupTime.parse(text)).hasMessageStartingWith("--at '" + text + "' " + problem);
    }
}
