package io.millrace.cdc.binlog;

import java.util.Locale;
import org.apache.kafka.common.config.ConfigException;

/** Translates an SSL mode of MariaDB, MySQL or PostgreSQL into the name that the given server's driver uses. */
final class SslModes {

    private SslModes() {}

    /** @throws ConfigException if that server's driver has no such mode */
    static String of(ServerKind kind, String mode) {
        boolean mysql = kind == ServerKind.MYSQL;
        String translated = switch (mode.strip().toLowerCase(Locale.ROOT).replace('_', '-')) {
            case "disable", "disabled" -> mysql ? "disabled" : "disable";
            case "prefer", "preferred" -> mysql ? "preferred" : null;
            case "trust", "require", "required" -> mysql ? "required" : "trust";
            case "verify-ca" -> mysql ? "verify_ca" : "verify-ca";
            case "verify-full", "verify-identity" -> mysql ? "verify_identity" : "verify-full";
            default -> null;
        };
        if (translated == null) {
            throw new ConfigException(kind + " has no SSL mode " + mode + "; use disable, " + (mysql ? "prefer, " : "")
                    + "require, verify-ca or verify-full");
        }
        return translated;
    }
}
