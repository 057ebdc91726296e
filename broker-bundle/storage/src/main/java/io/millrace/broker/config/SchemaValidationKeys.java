package io.millrace.broker.config;

import io.millrace.api.broker.SchemaIdValidator.SubjectNameStrategy;
import io.millrace.broker.config.ConfigKey.Type;
import java.util.List;
import java.util.Map;

/** The topic settings for schema id validation of keys or of values, under Confluent's names. */
public enum SchemaValidationKeys {
    KEY("confluent.key.schema.validation", "confluent.key.subject.name.strategy"),
    VALUE("confluent.value.schema.validation", "confluent.value.subject.name.strategy");

    private static final String TOPIC_NAME = "io.confluent.kafka.serializers.subject.TopicNameStrategy";
    private static final String RECORD_NAME = "io.confluent.kafka.serializers.subject.RecordNameStrategy";
    private static final String TOPIC_RECORD_NAME = "io.confluent.kafka.serializers.subject.TopicRecordNameStrategy";

    private final String validation;
    private final String strategy;

    SchemaValidationKeys(String validation, String strategy) {
        this.validation = validation;
        this.strategy = strategy;
    }

    public static boolean contains(String name) {
        return List.of(KEY.validation, KEY.strategy, VALUE.validation, VALUE.strategy)
                .contains(name);
    }

    /** They are described only where they are set, because tools that copy a topic to Kafka would fail on them. */
    List<ConfigKey> definitions() {
        return List.of(
                new ConfigKey(
                        validation,
                        Type.BOOLEAN,
                        "false",
                        Allowed.any(),
                        "Whether to reject records without a schema id that is registered for this topic",
                        true),
                new ConfigKey(
                        strategy,
                        Type.STRING,
                        TOPIC_NAME,
                        Allowed.oneOf(TOPIC_NAME, RECORD_NAME, TOPIC_RECORD_NAME),
                        "Names the subject that must have the schema for " + validation,
                        true));
    }

    /** Returns the name of the setting that enables validation. */
    public String validation() {
        return validation;
    }

    /** @param config a topic's checked settings */
    public boolean isEnabled(Map<String, String> config) {
        return "true".equals(config.get(validation));
    }

    /** @param config a topic's checked settings */
    public SubjectNameStrategy strategy(Map<String, String> config) {
        return switch (config.getOrDefault(strategy, TOPIC_NAME)) {
            case RECORD_NAME -> SubjectNameStrategy.RECORD_NAME;
            case TOPIC_RECORD_NAME -> SubjectNameStrategy.TOPIC_RECORD_NAME;
            default -> SubjectNameStrategy.TOPIC_NAME;
        };
    }
}
