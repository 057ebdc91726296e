package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A test CA that signs certificates for localhost and writes them as PEM files. */
final class TestCertificateAuthority {

    private static final String PASSWORD = "changeit";

    private final Path directory;
    private final Path store;

    TestCertificateAuthority(Path directory) throws IOException, InterruptedException {
        this.directory = Files.createDirectories(directory);
        this.store = directory.resolve("all.p12");
        keytool("ca", "Authority", "-ext", "bc:critical=ca:true");
    }

    private void keytool(String alias, String name, String... options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair",
                "-alias",
                alias,
                "-dname",
                "CN=" + name,
                "-keyalg",
                "EC",
                "-storetype",
                "PKCS12",
                "-keystore",
                store.toString(),
                "-storepass",
                PASSWORD));
        // Most of keytool's time goes into protecting the store, and into a compiler that never pays off.
        Stream.of("keyPbe", "certPbe", "mac")
                .map("-J-Dkeystore.pkcs12.%sIterationCount=1"::formatted)
                .forEach(command::add);
        command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC"));
        command.addAll(List.of(options));
        Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(keytool.waitFor()).as(output).isZero();
    }

    /** Returns settings that name two files: the certificate followed by the CA's, and the private key. */
    Map<String, String> sign(String alias, String name, String... options)
            throws IOException, InterruptedException, GeneralSecurityException {
        List<String> extensions = new ArrayList<>(List.of("-signer", "ca", "-ext", "san=dns:localhost,ip:127.0.0.1"));
        extensions.addAll(List.of(options));
        keytool(alias, name, extensions.toArray(String[]::new));
        KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
        Path certificate = directory.resolve(alias + ".crt");
        Path key = directory.resolve(alias + ".key");
        StringBuilder chain = new StringBuilder();
        for (Certificate link : List.of(keys.getCertificate(alias), keys.getCertificate("ca"))) {
            chain.append(pem("CERTIFICATE", link.getEncoded()));
        }
        Files.writeString(certificate, chain);
        Files.writeString(
                key,
                pem("PRIVATE KEY", keys.getKey(alias, PASSWORD.toCharArray()).getEncoded()));
        return Map.of("ssl.certificate", certificate.toString(), "ssl.key", key.toString());
    }

    private static String pem(String label, byte[] content) {
        return "-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content) + "\n-----END " + label
                + "-----\n";
    }
}
