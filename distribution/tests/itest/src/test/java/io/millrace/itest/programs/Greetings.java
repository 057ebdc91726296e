package io.millrace.itest.programs;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;

/** Greets with a text that comes with the program; without a text it cannot be built, with an empty one it fails at the first name. */
public class Greetings implements Supplier<Topology> {

    @Override
    public Topology get() {
        String greeting = greeting();
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("names", Consumed.with(Serdes.String(), Serdes.String())).mapValues(name -> {
            if (greeting.isEmpty()) {
                throw new IllegalStateException("nothing to say to " + name);
            }
            return greeting + " " + name;
        }).to("greetings", Produced.with(Serdes.String(), Serdes.String()));
        return builder.build();
    }

    private static String greeting() {
        try (InputStream text = Greetings.class.getResourceAsStream("/greeting.txt")) {
            if (text == null) {
                throw new IllegalStateException("greeting.txt is missing");
            }
            return new String(text.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
