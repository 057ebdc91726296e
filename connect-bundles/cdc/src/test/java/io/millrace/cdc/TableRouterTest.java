package io.millrace.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import io.debezium.transforms.ByLogicalTableRouter;
import java.util.Map;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

class TableRouterTest {

    /** The name is the default of Debezium 3.6.1. */
    @Test
    void aRoutedKeyHasTheReleasedField() {
        Schema key = SchemaBuilder.struct().field("id", Schema.INT32_SCHEMA).build();
        SourceRecord tombstone =
                new SourceRecord(null, null, "shop.public.orders", key, new Struct(key).put("id", 1), null, null);
        try (ByLogicalTableRouter<SourceRecord> router = new ByLogicalTableRouter<>()) {
            router.configure(Map.of("topic.regex", ".*", "topic.replacement", "all"));

            assertThat(router.apply(tombstone).keySchema().fields())
                    .extracting(Field::name)
                    .containsExactly("id", "__dbz__physicalTableIdentifier");
        }
    }
}
