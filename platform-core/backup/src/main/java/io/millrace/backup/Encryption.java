package io.millrace.backup;

import io.millrace.api.text.FieldLine;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts objects with AES-256-GCM. PBKDF2 makes a master key of the passphrase. Each object begins with a random salt,
 * and has its own key, the HMAC of that salt, so nonces never repeat. Its name is authenticated with it. Thread-safe.
 */
final class Encryption {

    private static final int SALT_BYTES = 24;
    private static final int TAG_BYTES = 16;
    static final int OVERHEAD_BYTES = SALT_BYTES + TAG_BYTES;

    private static final String CIPHER = "AES-256-GCM";
    private static final String KDF = "PBKDF2WithHmacSHA256";
    private static final String HMAC = "HmacSHA256";
    private static final int ITERATIONS = 600_000;
    private static final int MAX_ITERATIONS = 10_000_000;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final SecretKeySpec master;
    private final FieldLine parameters;

    private Encryption(String passphrase, byte[] salt, int iterations) {
        try {
            PBEKeySpec spec = new PBEKeySpec(passphrase.toCharArray(), salt, iterations, 256);
            master = new SecretKeySpec(
                    SecretKeyFactory.getInstance(KDF).generateSecret(spec).getEncoded(), HMAC);
            parameters = new FieldLine("encryption")
                    .with("cipher", CIPHER)
                    .with("kdf", KDF)
                    .with("iterations", iterations)
                    .with("salt", HexFormat.of().formatHex(salt))
                    .with("check", HexFormat.of().formatHex(derive(new byte[0])));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    static Encryption create(String passphrase) {
        return new Encryption(passphrase, newSalt(), ITERATIONS);
    }

    /** Returns nothing if the passphrase is wrong. */
    static Optional<Encryption> open(String passphrase, FieldLine parameters) {
        int iterations = parameters.getInt("iterations");
        if (!parameters.text("cipher").equals(CIPHER)
                || !parameters.text("kdf").equals(KDF)
                || iterations > MAX_ITERATIONS) {
            throw new IllegalArgumentException("its encryption parameters are not supported");
        }
        return Optional.of(new Encryption(passphrase, HexFormat.of().parseHex(parameters.text("salt")), iterations))
                .filter(encryption -> encryption.parameters.equals(parameters));
    }

    /** What a reader needs besides the passphrase. Not secret. */
    FieldLine parameters() {
        return parameters;
    }

    byte[] encrypt(String name, byte[] content) {
        byte[] salt = newSalt();
        byte[] stored = Arrays.copyOf(salt, content.length + OVERHEAD_BYTES);
        try {
            cipher(Cipher.ENCRYPT_MODE, name, salt).doFinal(content, 0, content.length, stored, SALT_BYTES);
            return stored;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns nothing if the object was changed or renamed. */
    Optional<byte[]> decrypt(String name, byte[] stored) {
        if (stored.length < OVERHEAD_BYTES) {
            return Optional.empty();
        }
        try {
            return Optional.of(cipher(Cipher.DECRYPT_MODE, name, Arrays.copyOf(stored, SALT_BYTES))
                    .doFinal(stored, SALT_BYTES, stored.length - SALT_BYTES));
        } catch (AEADBadTagException _) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private Cipher cipher(int mode, String name, byte[] salt) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode, new SecretKeySpec(derive(salt), "AES"), new GCMParameterSpec(TAG_BYTES * Byte.SIZE, salt, 0, 12));
        cipher.updateAAD(name.getBytes(StandardCharsets.UTF_8));
        return cipher;
    }

    private byte[] derive(byte[] salt) throws GeneralSecurityException {
        Mac mac = Mac.getInstance(HMAC);
        mac.init(master);
        return mac.doFinal(salt);
    }

    private static byte[] newSalt() {
        byte[] salt = new byte[SALT_BYTES];
        RANDOM.nextBytes(salt);
        return salt;
    }
}
