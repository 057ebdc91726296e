package io.millrace.broker.share;

/** A bug that the simulation plants where the core meets its shell, and has to find. */
enum Defect {
    NONE(""),
    ANSWER_BEFORE_DURABLE("delivered after an answered accept"),
    UNFENCED_OLD_LEADER("delivered after an answered accept"),
    FAILED_UPDATE_DROPPED("delivered after an answered accept"),
    START_PASSES_UNFINISHED("is lost"),
    ARCHIVE_BEFORE_DEAD_LETTER("is lost"),
    LOCKS_EXPIRE_EARLY("has two owners"),
    MEMBERS_CONFUSED("which does not hold it"),
    DELAY_OF_FIRST_RECORD_ONLY("delivered early"),
    BACKOFF_NOT_STORED("delivered during its back-off"),
    LAST_ATTEMPT_WITH_OTHERS("has its last attempt with others"),
    ABORTED_RECORDS_VISIBLE("must not be delivered");

    final String symptom;

    Defect(String symptom) {
        this.symptom = symptom;
    }
}
