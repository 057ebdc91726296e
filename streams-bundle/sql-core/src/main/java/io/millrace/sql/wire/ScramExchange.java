package io.millrace.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.api.broker.Access;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The server's side of SCRAM-SHA-256 (RFC 5802 and 7677), with the channel binding tls-server-end-point. */
final class ScramExchange {

    private static final String PLAIN = "SCRAM-SHA-256";
    private static final String BOUND = "SCRAM-SHA-256-PLUS";
    private static final Pattern FIRST =
            Pattern.compile("((n|y|p=tls-server-end-point),,)(n=[^,]*,r=([!-+\\--~]+)(,.*)?)");
    private static final Pattern LAST = Pattern.compile("(c=([^,]*),r=([^,]*)(?:,.*)?),p=([A-Za-z0-9+/]{43}=)");

    private final Access.ScramVerifier verifier;
    private final byte[] certificateHash;
    private String expectedBinding;
    private String nonce;
    private String transcript;

    /** @param certificateHash null if the connection cannot be bound to a certificate */
    ScramExchange(Access.ScramVerifier verifier, byte[] certificateHash) {
        this.verifier = verifier;
        this.certificateHash = certificateHash;
    }

    List<String> mechanisms() {
        return certificateHash == null ? List.of(PLAIN) : List.of(BOUND, PLAIN);
    }

    /** Answers the client's first message. The user is that of the startup message. */
    String challenge(String mechanism, String message, String serverNonce) {
        Matcher first = FIRST.matcher(message);
        boolean bound = mechanism.equals(BOUND);
        if (!mechanisms().contains(mechanism)
                || !first.matches()
                || bound != first.group(2).startsWith("p")) {
            throw Message.violation("malformed SCRAM message");
        }
        if (first.group(2).equals("y") && certificateHash != null) {
            throw Message.violation("SCRAM channel binding negotiation error: the server supports channel binding");
        }
        byte[] header = first.group(1).getBytes(UTF_8);
        byte[] channel = bound ? certificateHash : new byte[0];
        expectedBinding = base64(ByteBuffer.allocate(header.length + channel.length)
                .put(header)
                .put(channel)
                .array());
        nonce = first.group(4) + serverNonce;
        String challenge = "r=" + nonce + ",s=" + base64(verifier.salt()) + ",i=" + verifier.iterations();
        transcript = first.group(3) + "," + challenge;
        return challenge;
    }

    /** Answers the client's last message; empty if it has another password or sees another certificate. */
    Optional<String> finish(String message) {
        Matcher last = LAST.matcher(message);
        if (!last.matches() || !last.group(3).equals(nonce)) {
            throw Message.violation("malformed SCRAM message");
        }
        return verifier.verify(
                        (transcript + "," + last.group(1)).getBytes(UTF_8),
                        Base64.getDecoder().decode(last.group(4)))
                .filter(_ -> last.group(2).equals(expectedBinding))
                .map(signature -> "v=" + base64(signature));
    }

    static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
