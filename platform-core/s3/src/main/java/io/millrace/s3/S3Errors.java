package io.millrace.s3;

import java.io.IOException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Objects;
import javax.net.ssl.SSLException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Turns the SDK's exceptions into one line with the cause and the fix. */
final class S3Errors {

    private static final int MAX_MESSAGE_CHARS = 300;

    private S3Errors() {}

    /** Goes by the code, since a missing bucket or a misdirected request has the same status. */
    static boolean isMissingKey(Throwable failure) {
        return failure instanceof S3Exception e && code(e).equals("NoSuchKey");
    }

    static String describe(Exception failure) {
        if (failure instanceof S3Exception e) {
            return "the store responded " + (e.statusCode() + " " + code(e)).strip() + "; " + fix(e);
        }
        String message = oneLine(failure);
        if (message.contains("Unable to load credentials from any")) {
            return "found no credentials; set the options access.key and secret.key,"
                    + " or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give this machine a role";
        }
        if (message.contains("Unable to load region")) {
            return "found no region; set the option region or AWS_REGION";
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SSLException) {
                return "TLS failed (" + oneLine(cause)
                        + "); check the endpoint's scheme, and that the JVM trusts its certificate";
            }
            if (cause instanceof UnknownHostException) {
                return "unknown host " + oneLine(cause) + "; check the endpoint, the region and the option path.style";
            }
            if (cause instanceof SocketException || (cause instanceof IOException && cause.getCause() == null)) {
                return oneLine(cause) + "; check that the store is running and reachable";
            }
        }
        return message;
    }

    private static String fix(S3Exception e) {
        return switch (code(e)) {
            case "NoSuchBucket" -> "create the bucket, or correct the URL";
            case "InvalidAccessKeyId", "SignatureDoesNotMatch" -> "check the access key and the secret key";
            case "ExpiredToken", "InvalidToken" -> "renew the session token";
            case "RequestTimeTooSkewed" -> "correct this machine's clock";
            case "PermanentRedirect", "AuthorizationHeaderMalformed" -> "set the region to that of the bucket";
            case "AccessDenied" -> "allow s3:GetObject, s3:PutObject, s3:DeleteObject and s3:ListBucket";
            case "InvalidRange" -> "the object is shorter than expected";
            case "InvalidObjectState" -> "restore the object from its archive storage class";
            default ->
                e.statusCode() >= 500
                        ? "check the store's health and free space"
                        : shorten(Objects.requireNonNullElse(
                                e.awsErrorDetails() == null
                                        ? null
                                        : e.awsErrorDetails().errorMessage(),
                                "check that the endpoint serves S3"));
        };
    }

    private static String code(S3Exception e) {
        return e.awsErrorDetails() == null || e.awsErrorDetails().errorCode() == null
                ? ""
                : shorten(e.awsErrorDetails().errorCode());
    }

    private static String oneLine(Throwable e) {
        return shorten(Objects.requireNonNullElse(e.getMessage(), e.toString()));
    }

    private static String shorten(String text) {
        return text.substring(0, Math.min(text.length(), MAX_MESSAGE_CHARS)).replaceAll("\\s+", " ");
    }
}
