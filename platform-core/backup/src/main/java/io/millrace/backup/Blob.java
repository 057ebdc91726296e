package io.millrace.backup;

import io.millrace.api.text.FieldLine;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * An object that is checked by its hash.
 *
 * @param bytes before encryption; -1 for the metadata of format 1, which has no recorded size
 */
public record Blob(String key, long bytes, String sha256) {

    public Blob {
        Keys.check(key);
    }

    static Blob of(FieldLine line) {
        return new Blob(line.text("key"), line.getLong("bytes"), line.text("sha256"));
    }

    FieldLine addTo(FieldLine line) {
        return line.with("key", key).with("bytes", bytes).with("sha256", sha256);
    }

    static String sha256(byte[] content) {
        return HexFormat.of().formatHex(newDigest().digest(content));
    }

    static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
