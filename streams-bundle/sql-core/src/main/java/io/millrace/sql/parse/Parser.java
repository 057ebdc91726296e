package io.millrace.sql.parse;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.ast.Statement;
import io.millrace.sql.grammar.SqlLexer;
import io.millrace.sql.grammar.SqlParser;
import io.millrace.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.antlr.v4.runtime.CharStreams;
import org.antlr.v4.runtime.CommonTokenStream;
import org.antlr.v4.runtime.ListTokenSource;
import org.antlr.v4.runtime.Token;

/** Parses SQL. Thread-safe. Every error is a {@link SqlException} with a position. */
public final class Parser {

    /** Bounds the memory of a parse tree, which takes some hundred bytes for each token. */
    static final int MAX_TOKENS = 100_000;

    private static final int MAX_STATEMENTS = 10_000;

    private Parser() {}

    /** Parses statements that are separated by semicolons. Positions count from the start of the whole text. */
    public static List<Statement> parse(String text) {
        List<Statement> statements = new ArrayList<>();
        SqlLexer lexer = lexer(text);
        while (!lexer._hitEOF) {
            List<Token> tokens = tokens(lexer);
            if (tokens.isEmpty()) {
                continue;
            }
            if (statements.size() == MAX_STATEMENTS) {
                throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
                        "a request has more than " + MAX_STATEMENTS + " statements");
            }
            statements.add(parse(
                    tokens,
                    parser -> StatementBuilder.build(parser.singleStatement().statement())));
        }
        return statements;
    }

    public static Expression parseExpression(String text) {
        List<Token> tokens = tokens(lexer(text));
        if (tokens.isEmpty()) {
            throw SqlState.SYNTAX_ERROR.error("syntax error at end of input", 1);
        }
        return parse(
                tokens,
                parser -> new QueryBuilder()
                        .expressions()
                        .build(parser.singleExpression().expression()));
    }

    /** Hands the parse tree of one statement to a function. */
    static <T> T inspect(String statement, Function<SqlParser.StatementContext, T> function) {
        return parse(
                tokens(lexer(statement)),
                parser -> function.apply(parser.singleStatement().statement()));
    }

    private static SqlLexer lexer(String text) {
        SqlLexer lexer = new SqlLexer(CharStreams.fromString(text));
        lexer.removeErrorListeners();
        return lexer;
    }

    /** Reads the tokens of one statement. */
    private static List<Token> tokens(SqlLexer lexer) {
        List<Token> tokens = new ArrayList<>();
        for (Token token = lexer.nextToken();
                token.getType() != Token.EOF && token.getType() != SqlLexer.SEMICOLON;
                token = lexer.nextToken()) {
            if (token.getType() == SqlLexer.UNTERMINATED) {
                throw SqlState.SYNTAX_ERROR.error("unterminated string, identifier or comment", Tokens.position(token));
            }
            if (tokens.size() == MAX_TOKENS) {
                throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
                        "the statement has more than " + MAX_TOKENS + " tokens; split it", Tokens.position(token));
            }
            tokens.add(token);
        }
        return tokens;
    }

    private static <T> T parse(List<Token> tokens, Function<SqlParser, T> rule) {
        BoundedParser parser = new BoundedParser(new CommonTokenStream(new ListTokenSource(tokens)));
        try {
            parser.checkParentheses(tokens);
            return rule.apply(parser);
        } finally {
            parser.trimCache();
        }
    }
}
