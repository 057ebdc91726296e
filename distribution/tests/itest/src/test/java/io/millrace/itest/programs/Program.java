package io.millrace.itest.programs;

import java.util.Properties;
import java.util.function.Function;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;

/** What several programs of a team share; it hides what a job extends. */
public abstract class Program<T> implements Function<Properties, T> {

    abstract T build(StreamsBuilder builder, Properties config);

    @Override
    public T apply(Properties config) {
        return build(new StreamsBuilder(), config);
    }

    /** One level more of it. */
    abstract static class Described extends Program<Topology> {

        abstract void describe(StreamsBuilder builder, Properties config);

        @Override
        Topology build(StreamsBuilder builder, Properties config) {
            describe(builder, config);
            return builder.build(config);
        }
    }
}
