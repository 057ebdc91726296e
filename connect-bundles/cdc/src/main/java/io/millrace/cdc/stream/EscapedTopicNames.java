package io.millrace.cdc.stream;

import io.debezium.schema.AbstractTopicNamingStrategy;
import io.debezium.spi.schema.DataCollectionId;
import io.millrace.api.capture.CaptureOwner;
import io.millrace.database.event.ColumnHeader;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** Names topics with {@link TableTopics#escape}. Debezium instantiates it by name, for all kinds of server. */
public final class EscapedTopicNames extends AbstractTopicNamingStrategy<DataCollectionId> {

    private final Map<String, String> routes;

    public EscapedTopicNames(Properties settings) {
        super(settings);
        routes = ColumnHeader.parse(settings.getProperty(CaptureOwner.ROUTES, ""));
    }

    @Override
    public String dataChangeTopic(DataCollectionId id) {
        return topicNames.computeIfAbsent(id, _ -> {
            List<String> parts = id.parts().stream()
                    .filter(part -> part != null && !part.isEmpty())
                    .map(TableTopics::escape)
                    .toList();
            String topic = sanitizedTopicName(prefix
                    + delimiter
                    + String.join(delimiter, parts.subList(Math.max(0, parts.size() - 2), parts.size())));
            return routes.getOrDefault(topic, topic);
        });
    }
}
