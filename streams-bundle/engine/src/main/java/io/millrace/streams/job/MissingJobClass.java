package io.millrace.streams.job;

import io.millrace.api.plugin.Plugin;
import java.util.Collection;
import java.util.Comparator;

/** Explains why no plugin provides a job. */
final class MissingJobClass {

    private MissingJobClass() {}

    /** @param job a name that none of the plugins provides as a job */
    static String describe(String job, Collection<Plugin> plugins) {
        String classFile = job.replace('.', '/') + ".class";
        return plugins.stream()
                .filter(plugin -> plugin.classLoader().getResource(classFile) != null)
                .map(Plugin::name)
                .min(Comparator.naturalOrder())
                .map(plugin -> "plugin " + plugin + " has the class " + job + ", but it is not a job; a job is a public"
                        + " class that implements Supplier<Topology> or Function<Properties, Topology>; to run its"
                        + " main() method, use: millrace job run")
                .orElse("waits for a plugin that provides the job " + job);
    }
}
