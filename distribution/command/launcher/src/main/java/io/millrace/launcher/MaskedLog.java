package io.millrace.launcher;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.EncoderBase;
import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceEvent;
import org.slf4j.LoggerFactory;

/**
 * Keeps the secrets of connectors out of the log, whichever plugin or driver logs them. It wraps the encoders of the
 * appenders that are configured, so it also works with an operator's own {@code logback.xml}. Thread-safe.
 */
final class MaskedLog extends EncoderBase<ILoggingEvent> {

    /** The connect runtime's service: a {@code UnaryOperator<String>}. */
    private static final String MASK = "(millrace.log.mask=true)";

    /** One that more text follows. */
    private static final Pattern LINE_BREAK = Pattern.compile("[\\r\\n](?=[^\\r\\n])");

    private final Encoder<ILoggingEvent> encoder;
    private final UnaryOperator<String> mask;

    private MaskedLog(Encoder<ILoggingEvent> encoder, UnaryOperator<String> mask) {
        this.encoder = encoder;
        this.mask = mask;
    }

    /** Installs the mask whenever its service is registered. Does nothing unless logback is the logging backend. */
    @SuppressWarnings("unchecked") // The service's contract.
    static void installOnRegistration(BundleContext framework) {
        if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext loggers)) {
            return;
        }
        try {
            framework.addServiceListener(
                    event -> {
                        if (event.getType() == ServiceEvent.REGISTERED) {
                            install(loggers, (UnaryOperator<String>) framework.getService(event.getServiceReference()));
                        }
                    },
                    MASK);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void install(LoggerContext loggers, UnaryOperator<String> mask) {
        for (Logger logger : loggers.getLoggerList()) {
            logger.iteratorForAppenders().forEachRemaining(appender -> {
                if (appender instanceof OutputStreamAppender<ILoggingEvent> stream) {
                    Encoder<ILoggingEvent> current = stream.getEncoder();
                    MaskedLog masked = new MaskedLog(current instanceof MaskedLog old ? old.encoder : current, mask);
                    masked.start();
                    stream.setEncoder(masked);
                }
            });
        }
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
        byte[] bytes = encoder.encode(event);
        String line = new String(bytes, StandardCharsets.UTF_8);
        String masked = mask.apply(line);
        if (LINE_BREAK.matcher(String.valueOf(event.getFormattedMessage())).find()) {
            // A name with a line break could forge an entry. The mask comes first, because a secret may have several
            // lines.
            masked = LINE_BREAK.matcher(masked).replaceAll("$0  ");
        }
        return masked.equals(line) ? bytes : masked.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public byte[] headerBytes() {
        return encoder.headerBytes();
    }

    @Override
    public byte[] footerBytes() {
        return encoder.footerBytes();
    }
}
