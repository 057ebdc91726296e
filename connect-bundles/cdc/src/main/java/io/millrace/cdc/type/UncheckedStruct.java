package io.millrace.cdc.type;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;

/**
 * A struct whose values are known to match its schema. Connect validates each value that is put into a struct, and all
 * of them again when the struct is nested in another. That takes several times as long as building both structs.
 */
public final class UncheckedStruct extends Struct {

    /** Null if this Connect version stores a struct's values differently; they are then validated as usual. */
    private static final VarHandle VALUES = values();

    public UncheckedStruct(Schema schema) {
        super(schema);
    }

    public static UncheckedStruct copyOf(Struct struct) {
        UncheckedStruct copy = new UncheckedStruct(struct.schema());
        if (VALUES == null) {
            struct.schema().fields().forEach(field -> copy.put(field, struct.getWithoutDefault(field.name())));
        } else {
            Object[] values = (Object[]) VALUES.get(struct);
            System.arraycopy(values, 0, (Object[]) VALUES.get(copy), 0, values.length);
        }
        return copy;
    }

    private static VarHandle values() {
        try {
            return MethodHandles.privateLookupIn(Struct.class, MethodHandles.lookup())
                    .findVarHandle(Struct.class, "values", Object[].class);
        } catch (ReflectiveOperationException _) {
            return null;
        }
    }

    /** @param value must match the field's schema; the caller is responsible for that */
    public UncheckedStruct set(String name, Object value) {
        Field field = schema().field(name);
        if (VALUES == null) {
            put(field, value);
        } else {
            ((Object[]) VALUES.get(this))[field.index()] = value;
        }
        return this;
    }

    @Override
    public void validate() {
        // The values are valid by construction.
    }
}
