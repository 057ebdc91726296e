package io.millrace.backup;

import io.millrace.api.text.FieldLine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * The stored form of the catalog: a line with the format, a line with the encryption, the compressed entries, and a
 * line with the SHA-256 of all that. Holds the repository's key. Thread-safe.
 */
final class CatalogFile {

    private static final String FORMAT = "millrace-backup ";
    private static final String PLAIN = "plain";
    private static final int CHECKSUM_BYTES = checksum(new byte[0]).length;

    private final String location;
    private final Optional<String> passphrase;
    private volatile Optional<Encryption> encryption = Optional.empty();
    private volatile Manifest firstFormat;
    /** Remembered, because a schedule retries and deriving a key is slow. */
    private volatile FieldLine rejected;

    CatalogFile(String location, Optional<String> passphrase) {
        this.location = location;
        this.passphrase = passphrase;
    }

    /** That of the last catalog that was read or written. */
    Optional<Encryption> encryption() {
        return encryption;
    }

    /** The manifest of the last catalog of format 1 that was read. */
    Manifest firstFormat() {
        return firstFormat;
    }

    byte[] encode(Catalog catalog) throws IOException {
        if (encryption.isEmpty()) {
            encryption = passphrase.map(Encryption::create);
        }
        Optional<Encryption> cipher = encryption;
        String header =
                FORMAT + "2\n" + cipher.map(Encryption::parameters).orElseGet(() -> new FieldLine(PLAIN)) + "\n";
        byte[] entries = Lines.compress(catalog.lines());
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(header.getBytes(StandardCharsets.US_ASCII));
        out.write(cipher.map(key -> key.encrypt(Keys.CATALOG, entries)).orElse(entries));
        out.write(checksum(out.toByteArray()));
        return out.toByteArray();
    }

    Catalog decode(byte[] bytes) throws IOException {
        String name = location + "/" + Keys.CATALOG;
        String[] lines = new String(bytes, StandardCharsets.ISO_8859_1).split("\n", 3);
        if (lines[0].matches(FORMAT + "\\d+") && !lines[0].matches(FORMAT + "[12]")) {
            throw new IOException(name + " has backup format " + lines[0].substring(FORMAT.length())
                    + ", but this release reads only formats 1 and 2; use the release that wrote it");
        }
        byte[] content = Arrays.copyOf(bytes, Math.max(0, bytes.length - CHECKSUM_BYTES));
        if (!Arrays.equals(Arrays.copyOfRange(bytes, content.length, bytes.length), checksum(content))) {
            throw new IOException(name + " is damaged: its checksum does not match; use another backup");
        }
        try {
            if (lines[0].equals(FORMAT + 1)) {
                unlock(new FieldLine(PLAIN));
                FirstFormat parsed = FirstFormat.parse(content);
                firstFormat = parsed.manifest();
                return parsed.catalog();
            }
            unlock(FieldLine.parse(lines[1]));
            byte[] entries = Arrays.copyOfRange(content, lines[0].length() + lines[1].length() + 2, content.length);
            if (encryption.isPresent()) {
                entries = encryption
                        .orElseThrow()
                        .decrypt(Keys.CATALOG, entries)
                        .orElseThrow(() -> new IOException(name + " has been tampered with; use another backup"));
            }
            return Catalog.of(Lines.decompress(entries));
        } catch (RuntimeException e) {
            throw new IOException(name + " is not a valid manifest: " + e.getMessage(), e);
        }
    }

    private void unlock(FieldLine parameters) throws IOException {
        boolean isPlain = parameters.kind().equals(PLAIN);
        if (isPlain != passphrase.isEmpty()) {
            throw new IOException("the backup in " + location
                    + (isPlain
                            ? " is not encrypted, but a key file is given; omit the key file, or choose another location"
                            : " is encrypted; give its key file with --key-file, or in the setting backup.key.file"));
        }
        if (!isPlain && !encryption.map(Encryption::parameters).equals(Optional.of(parameters))) {
            Optional<Encryption> opened = parameters.equals(rejected)
                    ? Optional.empty()
                    : Encryption.open(passphrase.orElseThrow(), parameters);
            if (opened.isEmpty()) {
                rejected = parameters;
                throw new IOException("the key does not fit the backup in " + location
                        + "; use the key file with which it was created");
            }
            encryption = opened;
        }
    }

    private static byte[] checksum(byte[] content) {
        return ("sha256 " + Blob.sha256(content) + "\n").getBytes(StandardCharsets.US_ASCII);
    }
}
