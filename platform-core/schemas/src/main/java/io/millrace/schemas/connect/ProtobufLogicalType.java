package io.millrace.schemas.connect;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.millrace.schemas.format.InvalidDataException;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;

/** The standard messages that stand for Connect's logical types. */
enum ProtobufLogicalType {
    DECIMAL(Decimal.LOGICAL_NAME, Schema.Type.BYTES, "confluent.type.Decimal", "confluent/type/decimal.proto"),
    DATE(Date.LOGICAL_NAME, Schema.Type.INT32, "google.type.Date", "google/type/date.proto"),
    TIME(Time.LOGICAL_NAME, Schema.Type.INT32, "google.type.TimeOfDay", "google/type/timeofday.proto"),
    TIMESTAMP(
            Timestamp.LOGICAL_NAME, Schema.Type.INT64, "google.protobuf.Timestamp", "google/protobuf/timestamp.proto");

    private final String connectName;
    private final Schema.Type connectType;
    private final String message;
    private final String file;

    ProtobufLogicalType(String connectName, Schema.Type connectType, String message, String file) {
        this.connectName = connectName;
        this.connectType = connectType;
        this.message = message;
        this.file = file;
    }

    static Optional<ProtobufLogicalType> of(Schema schema) {
        return Stream.of(values())
                .filter(type -> type.connectName.equals(schema.name()) && type.connectType == schema.type())
                .findFirst();
    }

    static Optional<ProtobufLogicalType> ofMessage(String fullName) {
        return Stream.of(values()).filter(type -> type.message.equals(fullName)).findFirst();
    }

    String connectName() {
        return connectName;
    }

    Schema.Type connectType() {
        return connectType;
    }

    String message() {
        return message;
    }

    String file() {
        return file;
    }

    /** Writes the message's fields. */
    void write(Schema schema, Object value, CodedOutputStream out) throws IOException {
        Object primitive = LogicalValues.toPrimitive(schema, value);
        switch (this) {
            case DECIMAL -> {
                out.writeByteArray(1, (byte[]) primitive);
                out.writeUInt32(2, ((BigDecimal) value).precision());
                out.writeInt32(3, ((BigDecimal) value).scale());
            }
            case DATE -> {
                LocalDate date = LocalDate.ofEpochDay((Integer) primitive);
                writeNumbers(out, date.getYear(), date.getMonthValue(), date.getDayOfMonth());
            }
            case TIME -> {
                Duration time = Duration.ofMillis((Integer) primitive);
                writeNumbers(out, time.toHours(), time.toMinutesPart(), time.toSecondsPart(), time.toNanosPart());
            }
            case TIMESTAMP -> {
                Instant instant = Instant.ofEpochMilli((Long) primitive);
                writeNumbers(out, instant.getEpochSecond(), instant.getNano());
            }
        }
    }

    /** An {@code int32} has the encoding of an {@code int64}. */
    private static void writeNumbers(CodedOutputStream out, long... numbers) throws IOException {
        for (int i = 0; i < numbers.length; i++) {
            out.writeInt64(i + 1, numbers[i]);
        }
    }

    /** Connect's times end at milliseconds. */
    Object read(Schema schema, Message value) {
        try {
            return switch (this) {
                case DECIMAL -> {
                    ByteString unscaled = (ByteString) field(value, 1);
                    yield LogicalValues.rescale(
                            new BigDecimal(
                                    unscaled.isEmpty() ? BigInteger.ZERO : new BigInteger(unscaled.toByteArray()),
                                    (Integer) field(value, 3)),
                            schema);
                }
                case DATE ->
                    Date.toLogical(
                            schema,
                            Math.toIntExact(LocalDate.of((Integer) field(value, 1), (Integer) field(value, 2), (Integer)
                                            field(value, 3))
                                    .toEpochDay()));
                case TIME ->
                    Time.toLogical(
                            schema,
                            Math.toIntExact(Duration.ofHours((Integer) field(value, 1))
                                    .plusMinutes((Integer) field(value, 2))
                                    .plusSeconds((Integer) field(value, 3))
                                    .plusNanos((Integer) field(value, 4))
                                    .toMillis()));
                case TIMESTAMP ->
                    Timestamp.toLogical(
                            schema,
                            Instant.ofEpochSecond((Long) field(value, 1), (Integer) field(value, 2))
                                    .toEpochMilli());
            };
        } catch (RuntimeException e) {
            // The value may be out of range, and a reference may declare other fields under the standard name.
            throw new InvalidDataException("a " + message + " does not fit " + connectName + ": " + e.getMessage(), e);
        }
    }

    private static Object field(Message value, int number) {
        FieldDescriptor field = value.getDescriptorForType().findFieldByNumber(number);
        return value.getField(field);
    }
}
