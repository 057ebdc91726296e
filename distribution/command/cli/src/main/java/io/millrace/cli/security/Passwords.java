package io.millrace.cli.security;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** Generates passwords and their SCRAM credentials (RFC 5802), which can verify a password but not replace it. */
public final class Passwords {

    private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    private static final int LENGTH = 24;
    private static final int SALT_BYTES = 18;
    private static final int ITERATIONS = 8192;
    private static final String[] HASHES = {"256", "512"};

    private Passwords() {}

    /** Returns a random password of letters and digits, which needs no quoting in shells or configuration files. */
    public static String random() {
        return new SecureRandom()
                .ints(LENGTH, 0, ALPHABET.length())
                .mapToObj(letter -> ALPHABET.substring(letter, letter + 1))
                .collect(Collectors.joining());
    }

    /**
     * Returns a user's lines for {@code first-users.properties}, one per SCRAM mechanism.
     *
     * @param user letters, digits and hyphens
     */
    public static String credentials(String user, String password) {
        StringBuilder lines = new StringBuilder();
        for (String bits : HASHES) {
            lines.append("SCRAM-SHA-")
                    .append(bits)
                    .append("\\ ")
                    .append(user)
                    .append('=')
                    .append(credential(bits, password))
                    .append('\n');
        }
        return lines.toString();
    }

    private static String credential(String bits, String password) {
        try {
            byte[] salt = bytes(SALT_BYTES);
            byte[] salted = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + bits)
                    .generateSecret(new PBEKeySpec(password.toCharArray(), salt, ITERATIONS, Integer.parseInt(bits)))
                    .getEncoded();
            byte[] storedKey = MessageDigest.getInstance("SHA-" + bits).digest(hmac(bits, salted, "Client Key"));
            Base64.Encoder encoder = Base64.getEncoder();
            return "salt=" + encoder.encodeToString(salt) + ",stored_key=" + encoder.encodeToString(storedKey)
                    + ",server_key=" + encoder.encodeToString(hmac(bits, salted, "Server Key")) + ",iterations="
                    + ITERATIONS;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] hmac(String bits, byte[] key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA" + bits);
        mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
        return mac.doFinal(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        new SecureRandom().nextBytes(bytes);
        return bytes;
    }
}
