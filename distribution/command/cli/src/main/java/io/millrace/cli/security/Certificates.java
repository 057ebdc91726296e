package io.millrace.cli.security;

import io.millrace.launcher.PrivateFiles;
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
public record Certificates(Path directory) {

    private static final String PASSWORD = "MILLRACE_STORE_PASSWORD";
    private static final String CA_ALIAS = "ca";
    private static final String NODE_ALIAS = "node";
    private static final int CA_VALIDITY_DAYS = 3650;
    private static final int NODE_VALIDITY_DAYS = 730;
    private static final int KEYTOOL_TIMEOUT_SECONDS = 60;
    private static final int PEM_LINE = 64;

    /** Returns the CA certificate, which clients trust. */
    public Path caCertificate() {
        return directory.resolve("ca.crt");
    }

    /** Returns the CA's private key, which is needed only to issue certificates. */
    public Path caKey() {
        return directory.resolve("ca.key");
    }

    public Path certificate() {
        return directory.resolve("node.crt");
    }

    public Path key() {
        return directory.resolve("node.key");
    }

    /**
     * Issues a new node certificate, and creates the CA if it does not exist.
     *
     * @param names host names and IP addresses to add to those in the node's current certificate
     */
    public void issue(List<String> names) throws IOException {
        issueFor(directory, names);
    }

    /** Issues a certificate for another node and writes it to that node's directory, with the CA certificate. */
    public void issueFor(Path target, List<String> names) throws IOException {
        Files.createDirectories(target);
        Certificates node = new Certificates(target);
        List<String> all = new ArrayList<>(names);
        Path work = Files.createTempDirectory("millrace-tls");
        Path store = work.resolve("keys.p12");
        String password = Passwords.random();
        try {
            if (Files.exists(caCertificate())) {
                importCa(store, password);
            } else {
                keytool(
                        password,
                        store,
                        CA_ALIAS,
                        "CN=Millrace authority",
                        CA_VALIDITY_DAYS,
                        "-ext",
                        "bc:critical=ca:true",
                        "-ext",
                        "ku:critical=keyCertSign,cRLSign");
            }
            all.addAll(node.currentNames());
            keytool(
                    password,
                    store,
                    NODE_ALIAS,
                    "CN=Millrace node",
                    NODE_VALIDITY_DAYS,
                    "-signer",
                    CA_ALIAS,
                    "-ext",
                    "san=" + subjectAltNames(all),
                    "-ext",
                    "eku=serverAuth,clientAuth");
            write(store, password, node);
        } catch (GeneralSecurityException e) {
            throw new IOException("the certificates in " + directory + " cannot be used: " + e.getMessage(), e);
        } finally {
            Files.deleteIfExists(store);
            Files.delete(work);
        }
    }

    private List<String> currentNames() throws IOException, GeneralSecurityException {
        if (!Files.exists(certificate())) {
            return List.of();
        }
        try (var in = Files.newInputStream(certificate())) {
            Collection<List<?>> names = ((X509Certificate)
                            CertificateFactory.getInstance("X.509").generateCertificate(in))
                    .getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream().map(name -> String.valueOf(name.get(1))).toList();
        }
    }

    private static String subjectAltNames(List<String> names) {
        return names.stream()
                .distinct()
                .map(name -> (isAddress(name) ? "ip:" : "dns:") + name)
                .collect(Collectors.joining(","));
    }

    private static boolean isAddress(String name) {
        return name.indexOf(':') >= 0 || name.matches("[0-9.]+");
    }

    private void importCa(Path store, String password) throws IOException, GeneralSecurityException {
        if (!Files.exists(caKey())) {
            throw new IOException("the CA certificate " + caCertificate() + " exists, but its private key " + caKey()
                    + " does not; for a node that joined a cluster, run 'millrace secure --node HOST --out DIR' on the"
                    + " machine that has the key, and copy DIR/tls here. If the key is lost, remove the directory "
                    + directory
                    + " to create a new CA, and distribute its certificate to all clients");
        }
        KeyStore keys = KeyStore.getInstance("PKCS12");
        keys.load(null, null);
        String pem = Files.readString(caKey());
        PrivateKey key = KeyFactory.getInstance("EC")
                .generatePrivate(
                        new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem.replaceAll("-----[^-]+-----", ""))));
        try (var in = Files.newInputStream(caCertificate())) {
            keys.setKeyEntry(CA_ALIAS, key, password.toCharArray(), new Certificate[] {
                CertificateFactory.getInstance("X.509").generateCertificate(in)
            });
        }
        try (var out = Files.newOutputStream(store)) {
            keys.store(out, password.toCharArray());
        }
    }

    private static void keytool(
            String password, Path store, String alias, String name, int days, String... extraArguments)
            throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair",
                "-alias",
                alias,
                "-dname",
                name,
                "-keyalg",
                "EC",
                "-groupname",
                "secp256r1",
                "-startdate",
                "-1H",
                "-validity",
                Integer.toString(days),
                "-storetype",
                "PKCS12",
                "-keystore",
                store.toString(),
                "-storepass:env",
                PASSWORD,
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC"));
        command.addAll(List.of(extraArguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put(PASSWORD, password);
        Process process = builder.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (!process.waitFor(KEYTOOL_TIMEOUT_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
                throw new IOException("keytool failed to create a certificate: " + output.strip());
            }
        } catch (InterruptedException e) {
            process.destroy();
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private void write(Path store, String password, Certificates target) throws IOException, GeneralSecurityException {
        KeyStore keys = KeyStore.getInstance(store.toFile(), password.toCharArray());
        PasswordProtection protection = new PasswordProtection(password.toCharArray());
        PrivateKeyEntry ca = (PrivateKeyEntry) keys.getEntry(CA_ALIAS, protection);
        PrivateKeyEntry node = (PrivateKeyEntry) keys.getEntry(NODE_ALIAS, protection);
        String signer = pem("CERTIFICATE", ca.getCertificate().getEncoded());
        if (!Files.exists(caCertificate())) {
            PrivateFiles.write(caKey(), pem("PRIVATE KEY", ca.getPrivateKey().getEncoded()));
            PrivateFiles.writePublic(caCertificate(), signer);
        }
        if (!target.equals(this)) {
            PrivateFiles.writePublic(target.caCertificate(), signer);
        }
        PrivateFiles.write(target.key(), pem("PRIVATE KEY", node.getPrivateKey().getEncoded()));
        PrivateFiles.writePublic(
                target.certificate(), pem("CERTIFICATE", node.getCertificate().getEncoded()) + signer);
    }

    static String pem(String type, byte[] content) {
        return "-----BEGIN " + type + "-----\n"
                + Base64.getMimeEncoder(PEM_LINE, new byte[] {'\n'}).encodeToString(content) + "\n-----END " + type
                + "-----\n";
    }
}
