package io.millrace.capture;

import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Follows a database until the process ends. The command line loads this class, and knows no more of it than that it is a function of the settings and of where
 * lines go to.
 */
public final class Changes implements BiFunction<Map<String, String>, Consumer<String>, Integer> {

    /** @return the exit code */
    @Override
    public Integer apply(Map<String, String> settings, Consumer<String> lines) {
        if (Boolean.parseBoolean(settings.remove("check"))) {
            Feed.check(settings).forEach(lines);
            return 0;
        }
        Feed feed = Feed.of(settings, lines, System.err::println);
        Runtime.getRuntime().addShutdownHook(new Thread(feed::close, "capture-ends"));
        feed.run();
        return 0;
    }
}
