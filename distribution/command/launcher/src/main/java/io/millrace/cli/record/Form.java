package io.millrace.cli.record;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;

/** What the bytes of a key or value are, as Kafka's serializers write them. */
public enum Form {

    TEXT(0), SHORT(Short.BYTES), INT(Integer.BYTES), LONG(Long.BYTES), FLOAT(Float.BYTES), DOUBLE(Double.BYTES), HEX(0),
    /** Text, which the topic's converter has made of the bytes or will make bytes of. */
    CONVERTER(0);

    private final int length;

    Form(int length) {
        this.length = length;
    }

    /**
     * @return a number or a string; null for bytes that are text, which need no other form
     * @throws IllegalArgumentException if they are too many or too few
     */
    Object read(byte[] bytes) {
        if (length > 0 && bytes.length != length) {
            throw new IllegalArgumentException(bytes.length + " bytes are no " + this + ", which has " + length);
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
     * The other way round.
     *
     * @throws IllegalArgumentException if it is no such number
     */
    public byte[] write(byte[] text) {
        if (this == TEXT || this == CONVERTER) {
            return text;
        }
        String given = new String(text, StandardCharsets.UTF_8).strip();
        try {
            ByteBuffer buffer = ByteBuffer.allocate(length);
            return switch (this) {
                case SHORT -> buffer.putShort(Short.parseShort(given)).array();
                case INT -> buffer.putInt(Integer.parseInt(given)).array();
                case LONG -> buffer.putLong(Long.parseLong(given)).array();
                case FLOAT -> buffer.putFloat(Float.parseFloat(given)).array();
                case DOUBLE -> buffer.putDouble(Double.parseDouble(given)).array();
                case HEX -> HexFormat.of().parseHex(given);
                case TEXT, CONVERTER -> text;
            };
        } catch (IllegalArgumentException other) {
            throw new IllegalArgumentException("'" + given + "' is no " + this, other);
        }
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
