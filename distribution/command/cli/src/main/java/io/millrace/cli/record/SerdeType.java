package io.millrace.cli.record;

import io.millrace.api.text.Line;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;

/** The type of a key or value, in the binary format of Kafka's serializers. */
public enum SerdeType {
    TEXT(0),
    SHORT(Short.BYTES),
    INT(Integer.BYTES),
    LONG(Long.BYTES),
    FLOAT(Float.BYTES),
    DOUBLE(Double.BYTES),
    HEX(0),
    /** JSON text that the topic's converter produces from the bytes, or turns into bytes. */
    CONVERTER(0);

    private final int length;

    SerdeType(int length) {
        this.length = length;
    }

    /**
     * @return a number or a string; null if the bytes are already text
     * @throws IllegalArgumentException if the length is wrong for this type
     */
    Object deserialize(byte[] bytes) {
        if (length > 0 && bytes.length != length) {
            throw new IllegalArgumentException(
                    "cannot read " + bytes.length + " bytes as " + this + "; expected " + length + " bytes");
        }
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        return switch (this) {
            case TEXT, CONVERTER -> null;
            case SHORT -> buffer.getShort();
            case INT -> buffer.getInt();
            case LONG -> buffer.getLong();
            case FLOAT -> buffer.getFloat();
            case DOUBLE -> buffer.getDouble();
            case HEX -> HexFormat.of().formatHex(bytes);
        };
    }

    /**
     * Serializes a value given as text.
     *
     * @throws IllegalArgumentException if the text is not valid for this type
     */
    public byte[] serialize(byte[] text) {
        if (this == CONVERTER && !new Line(1, "", text, "").isUtf8()) {
            throw new IllegalArgumentException("the JSON is not UTF-8 text; name its encoding with --encoding");
        }
        if (this == TEXT || this == CONVERTER) {
            return text;
        }
        String value = new String(text, StandardCharsets.UTF_8).strip();
        try {
            ByteBuffer buffer = ByteBuffer.allocate(length);
            return switch (this) {
                case SHORT -> buffer.putShort(Short.parseShort(value)).array();
                case INT -> buffer.putInt(Integer.parseInt(value)).array();
                case LONG -> buffer.putLong(Long.parseLong(value)).array();
                case FLOAT -> buffer.putFloat(Float.parseFloat(value)).array();
                case DOUBLE -> buffer.putDouble(Double.parseDouble(value)).array();
                case HEX -> HexFormat.of().parseHex(value);
                case TEXT, CONVERTER -> text;
            };
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'" + value + "' is not a valid " + this + " value", e);
        }
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
