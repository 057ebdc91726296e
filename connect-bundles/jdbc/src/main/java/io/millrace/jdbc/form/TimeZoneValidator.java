package io.millrace.jdbc.form;

import java.time.ZoneId;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/**
 * Validates a time zone setting. Accepts only zone ids, which mean the same in Java and PostgreSQL. PostgreSQL also
 * accepts offsets, but reads +02:00 as west of UTC.
 */
public final class TimeZoneValidator implements ConfigDef.Validator {

    @Override
    public void ensureValid(String name, Object value) {
        if (value != null && !ZoneId.getAvailableZoneIds().contains(value.toString())) {
            throw new ConfigException(name, value, "it must be the name of a time zone, such as UTC or Europe/Berlin");
        }
    }

    @Override
    public String toString() {
        return "UTC, Europe/Berlin, ...";
    }
}
