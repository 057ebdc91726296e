package io.millrace.broker.tls;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.UnrecoverableKeyException;
import java.security.interfaces.RSAKey;
import java.util.Collections;
import java.util.Map;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;

/** Checks that each certificate of a key store belongs to its private key. If it does not, every handshake fails. */
final class KeyPairs {

    /** Signature algorithms by key algorithm. RSA keys are compared by their modulus instead. */
    private static final Map<String, String> SIGNATURES =
            Map.of("EC", "SHA256withECDSA", "EdDSA", "EdDSA", "DSA", "SHA256withDSA");

    private KeyPairs() {}

    /**
     * @param settings Kafka's SSL settings, with which the store was loaded
     * @throws IllegalStateException if a certificate was issued for another key
     */
    static void check(KeyStore store, Map<String, Object> settings) throws GeneralSecurityException {
        for (String alias : Collections.list(store.aliases())) {
            if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)
                    && !match(
                            privateKey(store, alias, settings),
                            store.getCertificate(alias).getPublicKey())) {
                throw new IllegalStateException("the TLS certificate does not belong to the private key;"
                        + " replace both together (ssl.certificate and ssl.key, or the key store)");
            }
        }
    }

    private static PrivateKey privateKey(KeyStore store, String alias, Map<String, Object> settings)
            throws GeneralSecurityException {
        try {
            return (PrivateKey) store.getKey(alias, password(settings, SslConfigs.SSL_KEY_PASSWORD_CONFIG));
        } catch (UnrecoverableKeyException _) {
            return (PrivateKey) store.getKey(alias, password(settings, SslConfigs.SSL_KEYSTORE_PASSWORD_CONFIG));
        }
    }

    private static char[] password(Map<String, Object> settings, String key) {
        return settings.get(key) instanceof Password password ? password.value().toCharArray() : new char[0];
    }

    private static boolean match(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
        if (key instanceof RSAKey own && certified instanceof RSAKey other) {
            return own.getModulus().equals(other.getModulus());
        }
        if (!key.getAlgorithm().equals(certified.getAlgorithm())) {
            return false;
        }
        Signature signature = Signature.getInstance(SIGNATURES.getOrDefault(key.getAlgorithm(), key.getAlgorithm()));
        signature.initSign(key);
        signature.update(certified.getEncoded());
        byte[] signed = signature.sign();
        signature.initVerify(certified);
        signature.update(certified.getEncoded());
        try {
            return signature.verify(signed);
        } catch (SignatureException _) {
            // A signature by a key on another curve has another length.
            return false;
        }
    }
}
