package io.millrace.cli.security;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.KeyStore.PasswordProtection;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A CA and a node's certificate, as PEM files in one directory. They are created with {@code keytool}, the only part
 * of the JDK that can sign certificates.
 *
 * @param directory need not exist
 */
public record Certificates(Path folder) {

    private static final String PASSWORD = "MILLRACE_STORE_PASSWORD";
    private static final String AUTHORITY = "ca";
    private static final String NODE = "node";
    private static final int AUTHORITY_DAYS = 3650;
    private static final int NODE_DAYS = 730;
    private static final int LIMIT_SECONDS = 60;
    private static final int PEM_LINE = 64;

    /** Returns the CA certificate, which clients trust. */
    public Path authority() {
        return folder.resolve("ca.crt");
    }

    /** Returns the CA's private key, which is needed only to issue certificates. */
    public Path authorityKey() {
        return folder.resolve("ca.key");
    }

    public Path certificate() {
        return folder.resolve("node.crt");
    }

    public Path key() {
        return folder.resolve("node.key");
    }

    /**
     * Issues a new node certificate, and creates the CA if it does not exist.
     *
     * @param names host names and IP addresses to add to those in the node's current certificate
     */
    public void make(List<String> names) throws IOException {
        makeFor(folder, names);
    }

    /** Issues a certificate for another node and writes it to that node's directory, with the CA certificate. */
    public void makeFor(Path target, List<String> names) throws IOException {
        Files.createDirectories(target);
        Certificates node = new Certificates(target);
        List<String> all = new ArrayList<>(names);
        Path work = Files.createTempDirectory("millrace-tls");
        Path store = work.resolve("keys.p12");
        String password = Passwords.random();
        try {
            if (Files.exists(authority())) {
                keepAuthority(store, password);
            } else {
                keytool(password, store, AUTHORITY, "CN=Millrace authority", AUTHORITY_DAYS, "-ext", "bc:critical=ca:true", "-ext", "ku:critical=keyCertSign,cRLSign");
            }
            all.addAll(node.present());
            keytool(password, store, NODE, "CN=Millrace node", NODE_DAYS, "-signer", AUTHORITY, "-ext", "san=" + alternatives(all), "-ext",
                    "eku=serverAuth,clientAuth");
            write(store, password, node);
        } catch (GeneralSecurityException unusable) {
            throw new IOException("the certificates in " + folder + " cannot be used: " + unusable.getMessage(), unusable);
        } finally {
            Files.deleteIfExists(store);
            Files.delete(work);
        }
    }

    private List<String> present() throws IOException, GeneralSecurityException {
        if (!Files.exists(certificate())) {
            return List.of();
        }
        try (var in = Files.newInputStream(certificate())) {
            Collection<List<?>> names = ((X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in)).getSubjectAlternativeNames();
            return names == null ? List.of() : names.stream().map(name -> String.valueOf(name.get(1))).toList();
        }
    }

    private static String alternatives(List<String> names) {
        return names.stream().distinct().map(name -> (isAddress(name) ? "ip:" : "dns:") + name).collect(Collectors.joining(","));
    }

    private static boolean isAddress(String name) {
        return name.indexOf(':') >= 0 || name.matches("[0-9.]+");
    }

    private void keepAuthority(Path store, String password) throws IOException, GeneralSecurityException {
        if (!Files.exists(authorityKey())) {
            throw new IOException("the CA certificate " + authority() + " exists, but its private key " + authorityKey() + " does not; for a node that joined a cluster,"
                    + " run 'millrace secure --node HOST --out DIR' on the machine that has the key, and copy DIR/tls here. If the key is lost, remove the directory " + folder
                    + " to create a new CA, and distribute its certificate to all clients");
        }
        KeyStore keys = KeyStore.getInstance("PKCS12");
        keys.load(null, null);
        String pem = Files.readString(authorityKey());
        PrivateKey key = KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem.replaceAll("-----[^-]+-----", ""))));
        try (var in = Files.newInputStream(authority())) {
            keys.setKeyEntry(AUTHORITY, key, password.toCharArray(), new Certificate[] {CertificateFactory.getInstance("X.509").generateCertificate(in)});
        }
        try (var out = Files.newOutputStream(store)) {
            keys.store(out, password.toCharArray());
        }
    }

    private static void keytool(String password, Path store, String alias, String name, int days, String... more) throws IOException {
        List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-genkeypair", "-alias", alias, "-dname", name,
                "-keyalg", "EC", "-groupname", "secp256r1", "-startdate", "-1H", "-validity", Integer.toString(days), "-storetype", "PKCS12", "-keystore", store.toString(),
                "-storepass:env", PASSWORD, "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC"));
        command.addAll(List.of(more));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put(PASSWORD, password);
        Process process = builder.start();
        process.getOutputStream().close();
        String told = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
                throw new IOException("keytool failed to create a certificate: " + told.strip());
            }
        } catch (InterruptedException stopped) {
            process.destroy();
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", stopped);
        }
    }

    private void write(Path store, String password, Certificates target) throws IOException, GeneralSecurityException {
        KeyStore keys = KeyStore.getInstance(store.toFile(), password.toCharArray());
        PasswordProtection protection = new PasswordProtection(password.toCharArray());
        PrivateKeyEntry authority = (PrivateKeyEntry) keys.getEntry(AUTHORITY, protection);
        PrivateKeyEntry node = (PrivateKeyEntry) keys.getEntry(NODE, protection);
        String signer = pem("CERTIFICATE", authority.getCertificate().getEncoded());
        if (!Files.exists(authority())) {
            PrivateFile.write(authorityKey(), pem("PRIVATE KEY", authority.getPrivateKey().getEncoded()));
            PrivateFile.replace(authority(), signer);
        }
        if (!target.equals(this)) {
            PrivateFile.replace(target.authority(), signer);
        }
        PrivateFile.write(target.key(), pem("PRIVATE KEY", node.getPrivateKey().getEncoded()));
        PrivateFile.replace(target.certificate(), pem("CERTIFICATE", node.getCertificate().getEncoded()) + signer);
    }

    private static String pem(String what, byte[] content) {
        return "-----BEGIN " + what + "-----\n" + Base64.getMimeEncoder(PEM_LINE, new byte[] {'\n'}).encodeToString(content) + "\n-----END " + what + "-----\n";
    }
}
