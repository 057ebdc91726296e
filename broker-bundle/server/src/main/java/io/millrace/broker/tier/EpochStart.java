package io.millrace.broker.tier;

import io.millrace.api.text.FieldLine;

/** The first offset of a leader epoch. */
public record EpochStart(int epoch, long startOffset) {

    void write(Document.Writer out) {
        out.line("epoch").field("epoch", epoch).field("start", startOffset);
    }

    static EpochStart read(FieldLine line) {
        return new EpochStart(line.getInt("epoch"), line.getLong("start"));
    }
}
