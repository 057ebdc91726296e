package io.millrace.api.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class FieldLineTest {

    @Test
    void anyValueFitsIntoOneField() {
        String text = "file path=a%20b=%2520+ü%0D%0A empty= bytes=-1";
        FieldLine line = FieldLine.parse(text);
        assertThat(line)
                .hasToString(text)
                .isEqualTo(new FieldLine("file")
                        .with("path", "a b=%20+ü\r\n")
                        .with("empty", "")
                        .with("bytes", -1));
        assertThatThrownBy(() -> line.getLong("size")).hasMessage("the field size is missing");
    }
}
