package io.millrace.broker.tls;

import java.io.ByteArrayOutputStream;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts RSA keys from PKCS#1, which Helm and cert-manager write by default, to PKCS#8, which Java reads. */
final class RsaKeys {

    /** Does not match an encrypted key, which has headers. */
    private static final Pattern PKCS1 =
            Pattern.compile("-----BEGIN RSA PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END RSA PRIVATE KEY-----");
    /** The DER fields of a PrivateKeyInfo (RFC 5208) that precede the key: version 0, and rsaEncryption. */
    private static final String VERSION_AND_ALGORITHM = "020100300d06092a864886f70d0101010500";

    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    /** Announces a length of two bytes, which every key of 512 bits or more has. */
    private static final int TWO_BYTE_LENGTH = 0x82;

    private RsaKeys() {}

    /** Returns any other text, including a damaged key, unchanged. */
    static String toPkcs8(String pem) {
        Matcher key = PKCS1.matcher(pem);
        if (!key.find()) {
            return pem;
        }
        ByteArrayOutputStream fields = new ByteArrayOutputStream();
        fields.writeBytes(HexFormat.of().parseHex(VERSION_AND_ALGORITHM));
        try {
            fields.writeBytes(der(OCTET_STRING, Base64.getMimeDecoder().decode(key.group(1))));
        } catch (IllegalArgumentException _) {
            return pem;
        }
        return "-----BEGIN PRIVATE KEY-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der(SEQUENCE, fields.toByteArray()))
                + "\n-----END PRIVATE KEY-----\n";
    }

    private static byte[] der(int tag, byte[] content) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        out.write(TWO_BYTE_LENGTH);
        out.write(content.length >> Byte.SIZE);
        out.write(content.length);
        out.writeBytes(content);
        return out.toByteArray();
    }
}
