package io.millrace.broker.mirror.control;

import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * A topic as the source describes it.
 *
 * @param own the settings of the topic itself
 * @param inherited the settings that it has from its brokers
 */
record SourceTopic(String name, Uuid id, int partitions, Map<String, String> own, Map<String, String> inherited) {}
