package io.millrace.connect.converters;

/** Maps a class to the name that users see: a converter that replaces one of Kafka's has Kafka's class name. */
public final class KafkaNames {

    private KafkaNames() {}

    public static String of(Class<?> type) {
        if (type == JsonConverter.class) {
            return org.apache.kafka.connect.json.JsonConverter.class.getName();
        }
        return StandIn.class.isAssignableFrom(type)
                ? "org.apache.kafka.connect.converters." + type.getSimpleName()
                : type.getName();
    }
}
