package io.millrace.jdbc.form;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigDef.ValidString;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.ConfigDef.Width;

/** Recommends the values of an enumerated setting, so that forms can offer them ({@code recommended_values}). */
public final class EnumSetting implements ConfigDef.Recommender {

    private final List<Object> values;

    private EnumSetting(List<String> values) {
        this.values = List.copyOf(values);
    }

    /** Defines a setting that accepts exactly one of these values. */
    public static ConfigKey define(
            String name, Object defaultValue, List<String> values, Importance importance, String documentation) {
        return define(
                name, defaultValue, values, ValidString.in(values.toArray(String[]::new)), importance, documentation);
    }

    /** @param validator for a setting that also accepts other spellings of its values */
    public static ConfigKey define(
            String name,
            Object defaultValue,
            List<String> values,
            Validator validator,
            Importance importance,
            String documentation) {
        return new ConfigKey(
                name,
                Type.STRING,
                defaultValue,
                validator,
                importance,
                documentation,
                null,
                -1,
                Width.NONE,
                name,
                List.of(),
                new EnumSetting(values),
                false);
    }

    @Override
    public List<Object> validValues(String name, Map<String, Object> parsed) {
        return values;
    }

    @Override
    public boolean visible(String name, Map<String, Object> parsed) {
        return true;
    }
}
