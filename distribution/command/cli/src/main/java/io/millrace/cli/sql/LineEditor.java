package io.millrace.cli.sql;

import io.millrace.launcher.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jline.reader.Candidate;
import org.jline.reader.EOFError;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.reader.impl.history.DefaultHistory;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

/** Reads statements from the terminal, with history and completion. Only {@code millrace sql} has JLine on its class path. */
public final class LineEditor implements AutoCloseable {

    private static final List<String> KEYWORDS = List.of("""
        AND AS BETWEEN BY CASCADE CASE CREATE DELETE DESC DESCRIBE DISTINCT DROP ELSE END EXCEPT EXISTS EXPLAIN FILTER
        FLUSH FROM FULL GROUP HAVING INSERT INTERSECT INTERVAL INTO JOIN KEY LEFT LIKE LIMIT MATERIALIZED NOT NULL OFFSET
        ON OR ORDER OVER PARTITION PRIMARY RIGHT SELECT SET SHOW SINK SINKS SOURCE SOURCES SUBSCRIBE TABLE TABLES THEN
        TOPIC TOPICS TRUNCATE UNION UPDATE USING VALUES VIEW VIEWS WATERMARK WHEN WHERE WITH\
        """.split("\\s"));

    private final Terminal terminal;
    private final LineReader reader;
    private final Supplier<Collection<String>> names;

    /**
     * @param names       returns the names of relations and columns, for completion
     * @param onInterrupt runs when Ctrl-C is pressed while no line is being edited
     */
    public LineEditor(Path history, Supplier<Collection<String>> names, Runnable onInterrupt) throws IOException {
        this.names = names;
        terminal = TerminalBuilder.builder().system(true).dumb(true).build();
        terminal.handle(Terminal.Signal.INT, _ -> onInterrupt.run());
        reader = LineReaderBuilder.builder()
                .terminal(terminal)
                .parser(new StatementParser())
                .completer((_, line, candidates) -> complete(line.word(), candidates))
                .history(new DefaultHistory() {
                    @Override
                    public void add(Instant time, String line) {
                        if (!Script.mayHoldSecret(line)) {
                            super.add(time, line);
                        }
                    }
                })
                .variable(LineReader.SECONDARY_PROMPT_PATTERN, "       -> ")
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                .build();
        try {
            Files.createDirectories(history.getParent());
            if (!Files.exists(history)) {
                PrivateFiles.create(history);
            }
            reader.setVariable(LineReader.HISTORY_FILE, history);
        } catch (IOException e) {
            System.err.println("millrace: the history is not saved, because " + history + " cannot be written");
        }
    }

    private void complete(String word, List<Candidate> candidates) {
        boolean lower = !word.isEmpty() && Character.isLowerCase(word.charAt(0));
        KEYWORDS.forEach(keyword -> candidates.add(new Candidate(lower ? keyword.toLowerCase(Locale.ROOT) : keyword)));
        names.get().forEach(name -> candidates.add(new Candidate(name)));
    }

    /** Returns complete statements or a backslash command; an empty text after Ctrl-C, and null after Ctrl-D. */
    public String read() {
        try {
            return reader.readLine("millrace> ");
        } catch (UserInterruptException e) {
            return "";
        } catch (EndOfFileException e) {
            return null;
        }
    }

    @Override
    public void close() throws IOException {
        terminal.close();
    }

    /** Continues a line until its semicolon. The quoting rules of a shell do not apply. */
    private static final class StatementParser extends DefaultParser {

        StatementParser() {
            setEscapeChars(new char[0]);
            setQuoteChars(new char[0]);
        }

        @Override
        public boolean isDelimiterChar(CharSequence buffer, int position) {
            return Character.isWhitespace(buffer.charAt(position)) || "(),;=".indexOf(buffer.charAt(position)) >= 0;
        }

        @Override
        public ParsedLine parse(String line, int cursor, ParseContext context) {
            if (context == ParseContext.ACCEPT_LINE
                    && !line.strip().matches("\\\\.*|exit|quit|help")
                    && !Script.of(line).complete()) {
                throw new EOFError(-1, -1, "the statement has no semicolon");
            }
            return super.parse(line, cursor, context);
        }
    }
}
