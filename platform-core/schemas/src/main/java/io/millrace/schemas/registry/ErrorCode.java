package io.millrace.schemas.registry;

/** The error codes of Confluent's REST API. The first three digits are the HTTP status. */
public enum ErrorCode {
    FORBIDDEN(40301),
    SUBJECT_NOT_FOUND(40401),
    VERSION_NOT_FOUND(40402),
    SCHEMA_NOT_FOUND(40403),
    SUBJECT_SOFT_DELETED(40404),
    SUBJECT_NOT_SOFT_DELETED(40405),
    VERSION_SOFT_DELETED(40406),
    VERSION_NOT_SOFT_DELETED(40407),
    CONFIG_NOT_FOUND(40408),
    MODE_NOT_FOUND(40409),
    KEY_NOT_FOUND(40470),
    INCOMPATIBLE_SCHEMA(409),
    KEY_EXISTS(40971),
    INVALID_REQUEST(422),
    INVALID_SCHEMA(42201),
    INVALID_VERSION(42202),
    INVALID_COMPATIBILITY_LEVEL(42203),
    INVALID_MODE(42204),
    NOT_PERMITTED(42205),
    STILL_REFERENCED(42206),
    INVALID_SUBJECT(42208),
    SCHEMA_TOO_LARGE(42209),
    INVALID_KEY(42271),
    STORE_FAILED(50001),
    STORE_TIMED_OUT(50002);

    private final int code;

    ErrorCode(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    public int status() {
        return code < 1000 ? code : code / 100;
    }
}
