package io.millrace.broker.tier;

/** The first offset of a leader epoch. */
public record EpochStart(int epoch, long startOffset) {

    void write(Document.Writer out) {
        out.line("epoch").field("epoch", epoch).field("start", startOffset);
    }

    static EpochStart read(Document.Line line) {
        return new EpochStart(line.getInt("epoch"), line.getLong("start"));
    }
}
