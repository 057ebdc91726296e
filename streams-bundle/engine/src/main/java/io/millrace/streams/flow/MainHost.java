package io.millrace.streams.flow;

import io.millrace.api.plugin.Plugin;
import io.millrace.api.plugin.PluginException;
import java.util.Map;
import java.util.function.Function;

/** A {@link io.millrace.api.job.ProgramHost} that can also run a program's {@code main} method. Thread-safe. */
public interface MainHost {

    /**
     * Checks a job's definition. None of the program's code runs.
     *
     * @param config the job's config
     * @param client the settings with which the job's Kafka clients reach the cluster
     */
    Launcher defineMain(
            Plugin plugin, MainSpec main, String job, Map<String, String> config, Map<String, String> client)
            throws PluginException;

    /** Starts a program, any number of times. */
    interface Launcher {

        /**
         * Starts {@code main} on a new thread, with newly loaded classes.
         *
         * @param applications reserves an application id, or throws an {@link IllegalStateException} that says why not
         * @throws PluginException if the program can never start
         */
        MainProcess launch(Function<String, Application> applications) throws PluginException;
    }
}
