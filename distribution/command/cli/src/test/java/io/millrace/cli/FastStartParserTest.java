package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

class FastStartParserTest {

    private String home;

    @BeforeEach
    void setHome() {
        home = System.setProperty("millrace.home", "/opt/millrace");
    }

    @AfterEach
    void restoreHome() {
        if (home == null) {
            System.clearProperty("millrace.home");
        } else {
            System.setProperty("millrace.home", home);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "start",
                "start --data d --etc=e --listen a:1 --http=[::1]:2 --plugins /p --background",
                "start --set a=b=c --set=d=e --set a=f --listen=x=y",
                "start --set listen=a:1 --listen b:1",
                "start --data b --join a:1"
            })
    void parsesLikePicocli(String line) {
        Start expected = new Start();
        new CommandLine(expected).parseArgs(options(line));
        Start read = FastStartParser.parse(line.split(" "));
        assertThat(read.options()).isEqualTo(expected.options());
        assertThat(read.background).isEqualTo(expected.background);
    }

    @Test
    void supportsEveryVisibleOption() {
        for (OptionSpec option : new CommandLine(new Start()).getCommandSpec().options()) {
            if (!option.hidden() && !option.usageHelp() && !option.versionHelp()) {
                String line = "start " + option.longestName() + (option.arity().max() == 0 ? "" : " a=1");
                assertThat(FastStartParser.parse(line.split(" "))).as(line).isNotNull();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "status",
                "start --help",
                "start -V",
                "start --once",
                "start data",
                "start --data",
                "start --data=",
                "start --data --background",
                "start --data a --data b",
                "start --background --background",
                "start --background=false",
                "start @options",
                "start --data @folder",
                "start --set a",
                "start --set a=",
                "start --set =a",
                "start --set \"a=b\"=c",
                "start --lisen a:1",
                "start -- --data a"
            })
    void leavesEverythingElseToPicocli(String line) {
        assertThat(FastStartParser.parse(line.split(" "))).isNull();
    }

    private static String[] options(String line) {
        String[] words = line.split(" ");
        return Arrays.copyOfRange(words, 1, words.length);
    }
}
