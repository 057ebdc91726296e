package io.millrace.backup;

import io.millrace.api.text.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;

/** Reads the passphrase of an encrypted backup. */
public final class KeyFile {

    private static final int MAX_BYTES = 1 << 16;
    private static final String FIX = "; write a passphrase into it, or create one with 'openssl rand -base64 32'";

    private KeyFile() {}

    /** The result does not depend on the file's encoding or line ends, or on white space around the text. */
    public static String read(Path file) throws IOException {
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            throw new IOException("cannot read the key file " + file + "; check its path and permissions");
        }
        if (Files.size(file) > MAX_BYTES) {
            throw new IOException("the key file " + file + " is larger than " + MAX_BYTES + " bytes" + FIX);
        }
        String text;
        try {
            text = TextFile.readUnicode(file).strip().replace("\r\n", "\n");
        } catch (IOException e) {
            throw new IOException("the key file " + file + " is not Unicode text" + FIX, e);
        }
        if (text.isEmpty()) {
            throw new IOException("the key file " + file + " is empty" + FIX);
        }
        return Normalizer.normalize(text, Normalizer.Form.NFC);
    }
}
