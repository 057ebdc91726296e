package io.millrace.broker.login;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord.ValueSet;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramCredentialUtils;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/**
 * The users in the cluster metadata. It stores SCRAM credentials, which can verify a password, and no passwords.
 * Thread-safe.
 */
public final class Users {

    /** The SCRAM iteration count for new passwords. */
    public static final int ITERATIONS = 8192;

    static final String KIND = "user-credential";
    private static final int MAX_CACHED = 1_000;

    /** The digest of a verified password, and the credential that verified it. */
    private record VerifiedPassword(ScramCredential credential, byte[] digest) {}

    private final Supplier<ClusterImage> image;
    private final byte[] secret = new byte[32];
    /**
     * A cache by user, so that repeated authentication does not cost thousands of iterations each. Guarded by itself.
     */
    private final Map<String, VerifiedPassword> verified = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, VerifiedPassword> eldest) {
            return size() > MAX_CACHED;
        }
    };

    public Users(Supplier<ClusterImage> image) {
        this.image = image;
        new SecureRandom().nextBytes(secret);
    }

    /** @param credential null to remove it */
    static ValueSet record(ScramMechanism mechanism, String user, ScramCredential credential) {
        return new ValueSet(
                KIND,
                mechanism.mechanismName() + " " + user,
                credential == null
                        ? null
                        : ScramCredentialUtils.credentialToString(credential).getBytes(StandardCharsets.US_ASCII));
    }

    /**
     * Returns the record for a credential that was created elsewhere.
     *
     * @param name the mechanism and the user, separated by a space
     * @param credential in Kafka's text form
     * @throws IllegalArgumentException if either is malformed
     */
    public static ValueSet record(String name, String credential) {
        int space = name.indexOf(' ');
        if (space < 0 || !ScramMechanism.isScram(name.substring(0, space))) {
            throw new IllegalArgumentException("'" + name + "' is not MECHANISM USER");
        }
        ScramCredentialUtils.credentialFromString(credential);
        return new ValueSet(KIND, name, credential.getBytes(StandardCharsets.US_ASCII));
    }

    static Optional<ScramCredential> credential(ClusterImage image, ScramMechanism mechanism, String user) {
        return Optional.ofNullable(image.values().of(KIND).get(mechanism.mechanismName() + " " + user))
                .map(Users::read);
    }

    private static ScramCredential read(byte[] value) {
        return ScramCredentialUtils.credentialFromString(new String(value, StandardCharsets.US_ASCII));
    }

    /** Returns all users with their credentials. */
    public static Map<String, Map<ScramMechanism, ScramCredential>> all(ClusterImage image) {
        Map<String, Map<ScramMechanism, ScramCredential>> users = new TreeMap<>();
        image.values().of(KIND).forEach((name, value) -> {
            int space = name.indexOf(' ');
            users.computeIfAbsent(name.substring(space + 1), _ -> new TreeMap<>())
                    .put(ScramMechanism.forMechanismName(name.substring(0, space)), read(value));
        });
        return users;
    }

    public boolean exists(String user) {
        return Arrays.stream(ScramMechanism.values())
                .anyMatch(mechanism -> credential(image.get(), mechanism, user).isPresent());
    }

    /**
     * For an unknown user, returns a decoy with a stable salt that no password matches. This prevents user enumeration.
     */
    ScramCredential credentialOrDecoy(ScramMechanism mechanism, String user) {
        return credential(image.get(), mechanism, user).orElseGet(() -> {
            try {
                ScramFormatter formatter = new ScramFormatter(mechanism);
                byte[] salt = formatter.hmac(secret, user.getBytes(StandardCharsets.UTF_8));
                return new ScramCredential(
                        salt, formatter.secureRandomBytes(), formatter.secureRandomBytes(), ITERATIONS);
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    /**
     * Returns a string that changes whenever the user's password is set, even to the same value; empty for an unknown
     * user.
     */
    public String stamp(String user) {
        Map<String, byte[]> credentials = image.get().values().of(KIND);
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        Arrays.stream(ScramMechanism.values())
                .map(mechanism -> credentials.get(mechanism.mechanismName() + " " + user))
                .filter(Objects::nonNull)
                .forEach(all::writeBytes);
        try {
            return all.size() == 0
                    ? ""
                    : HexFormat.of()
                            .formatHex(
                                    new ScramFormatter(ScramMechanism.SCRAM_SHA_256).hmac(secret, all.toByteArray()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Whether the password is the user's. The first check takes some milliseconds. */
    public boolean verifyPassword(String user, char[] password) {
        if (password.length == 0) {
            // No user has an empty password, and it is not a valid HMAC key.
            return false;
        }
        ScramMechanism mechanism = Arrays.stream(ScramMechanism.values())
                .filter(candidate -> credential(image.get(), candidate, user).isPresent())
                .findFirst()
                .orElse(ScramMechanism.SCRAM_SHA_256);
        ScramCredential credential = credentialOrDecoy(mechanism, user);
        try {
            ScramFormatter formatter = new ScramFormatter(mechanism);
            byte[] digest = formatter.hmac(secret, new String(password).getBytes(StandardCharsets.UTF_8));
            if (isCached(user, credential, digest)) {
                return true;
            }
            byte[] salted = formatter.saltedPassword(new String(password), credential.salt(), credential.iterations());
            boolean matches =
                    MessageDigest.isEqual(formatter.storedKey(formatter.clientKey(salted)), credential.storedKey());
            if (matches) {
                synchronized (verified) {
                    verified.put(user, new VerifiedPassword(credential, digest));
                }
            }
            return matches;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    public ScramCredential sha256CredentialOrDecoy(String user) {
        return credentialOrDecoy(ScramMechanism.SCRAM_SHA_256, user);
    }

    /** Checks the proof of a SCRAM-SHA-256 client. Returns the server's signature; empty if the proof is wrong. */
    public static Optional<byte[]> verifyProof(ScramCredential credential, byte[] authMessage, byte[] proof) {
        try {
            ScramFormatter formatter = new ScramFormatter(ScramMechanism.SCRAM_SHA_256);
            byte[] signature = formatter.hmac(credential.storedKey(), authMessage);
            return proof.length == signature.length
                            && MessageDigest.isEqual(formatter.storedKey(signature, proof), credential.storedKey())
                    ? Optional.of(formatter.hmac(credential.serverKey(), authMessage))
                    : Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private boolean isCached(String user, ScramCredential credential, byte[] digest) {
        synchronized (verified) {
            VerifiedPassword last = verified.get(user);
            return last != null
                    && Arrays.equals(last.credential.storedKey(), credential.storedKey())
                    && MessageDigest.isEqual(last.digest, digest);
        }
    }
}
