package io.millrace.sql.type;

import java.util.Arrays;
import java.util.HexFormat;

/** A bytea value. The array is never modified. */
public record Bytes(byte[] value) implements Comparable<Bytes> {

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(value, other.value);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes bytes && Arrays.equals(value, bytes.value);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(value);
    }

    @Override
    public String toString() {
        return "\\x" + HexFormat.of().formatHex(value);
    }
}
