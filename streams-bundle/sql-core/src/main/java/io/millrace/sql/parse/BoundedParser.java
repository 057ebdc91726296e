package io.millrace.sql.parse;

import io.millrace.sql.grammar.SqlParser;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.antlr.v4.runtime.CommonTokenStream;
import org.antlr.v4.runtime.DefaultErrorStrategy;
import org.antlr.v4.runtime.InputMismatchException;
import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.RecognitionException;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.atn.ParserATNSimulator;
import org.antlr.v4.runtime.atn.PredictionContextCache;
import org.antlr.v4.runtime.atn.PredictionMode;
import org.antlr.v4.runtime.dfa.DFA;

/** The generated parser with bounds on its stack and its cache. It stops at the first error. */
final class BoundedParser extends SqlParser {

    static final int MAX_NESTING = 100;
    /** A level of parentheses takes up to a dozen rules. */
    private static final int MAX_RULE_DEPTH = 12 * MAX_NESTING;

    private static final int MAX_CACHED_STATES = 5_000;

    /** What the parser has learned about the grammar's decisions. ANTLR's own cache only grows. */
    private record Cache(DFA[] decisions, PredictionContextCache contexts) {
        Cache() {
            this(
                    IntStream.range(0, _ATN.getNumberOfDecisions())
                            .mapToObj(i -> new DFA(_ATN.getDecisionState(i), i))
                            .toArray(DFA[]::new),
                    new PredictionContextCache());
        }
    }

    private static final AtomicReference<Cache> SHARED = new AtomicReference<>(new Cache());

    private final Cache cache = SHARED.get();
    private int depth;

    BoundedParser(CommonTokenStream tokens) {
        super(tokens);
        setInterpreter(new ParserATNSimulator(this, _ATN, cache.decisions, cache.contexts));
        getInterpreter().setPredictionMode(PredictionMode.SLL);
        removeErrorListeners();
        setErrorHandler(new DefaultErrorStrategy() {
            @Override
            public void reportError(org.antlr.v4.runtime.Parser parser, RecognitionException e) {
                tokens.fill();
                throw syntaxError(tokens.getTokens(), e.getOffendingToken());
            }

            @Override
            public Token recoverInline(org.antlr.v4.runtime.Parser parser) {
                throw new InputMismatchException(parser);
            }

            @Override
            public void sync(org.antlr.v4.runtime.Parser parser) {
                // Nothing is recovered from.
            }
        });
    }

    /** Looking ahead does not enter rules, so its depth needs a bound of its own. */
    void checkParentheses(List<Token> tokens) {
        int open = 0;
        for (Token token : tokens) {
            String symbol = VOCABULARY.getLiteralName(token.getType());
            open += "'('".equals(symbol) || "'['".equals(symbol) || token.getType() == CASE ? 1 : 0;
            open -= "')'".equals(symbol) || "']'".equals(symbol) || token.getType() == END ? 1 : 0;
            if (open > MAX_NESTING) {
                throw tooDeep(token);
            }
        }
    }

    void trimCache() {
        if (Arrays.stream(cache.decisions)
                        .mapToInt(decision -> decision.states.size())
                        .sum()
                > MAX_CACHED_STATES) {
            SHARED.compareAndSet(cache, new Cache());
        }
    }

    @Override
    public void enterRule(ParserRuleContext context, int state, int rule) {
        descend();
        super.enterRule(context, state, rule);
    }

    @Override
    public void exitRule() {
        depth--;
        super.exitRule();
    }

    @Override
    public void enterRecursionRule(ParserRuleContext context, int state, int rule, int precedence) {
        descend();
        super.enterRecursionRule(context, state, rule, precedence);
    }

    @Override
    public void unrollRecursionContexts(ParserRuleContext parent) {
        depth--;
        super.unrollRecursionContexts(parent);
    }

    private void descend() {
        if (++depth > MAX_RULE_DEPTH) {
            throw tooDeep(getCurrentToken());
        }
    }

    static SqlException tooDeep(Token token) {
        return SqlState.STATEMENT_TOO_COMPLEX.error("the statement is nested too deeply", Tokens.position(token));
    }

    private static SqlException syntaxError(List<Token> tokens, Token token) {
        int position = Tokens.position(token);
        Optional<String> feature = OtherSyntax.feature(tokens, token.getTokenIndex());
        if (feature.isPresent()) {
            return SqlException.unsupported(feature.get()).at(position);
        }
        if (OtherSyntax.isEmitChanges(tokens, token.getTokenIndex())) {
            return SqlState.FEATURE_NOT_SUPPORTED.error(
                    "EMIT CHANGES is not supported; use SUBSCRIBE to follow a table, source or materialized view",
                    position);
        }
        if (token.getType() == Token.EOF) {
            return SqlState.SYNTAX_ERROR.error("syntax error at end of input", position);
        }
        // A string may be a password.
        if (token.getType() == STRING || token.getType() == ESCAPE_STRING || token.getType() == DOLLAR_STRING) {
            return SqlState.SYNTAX_ERROR.error("syntax error at or near a string constant", position);
        }
        return SqlState.SYNTAX_ERROR.error("syntax error at or near \"" + token.getText() + "\"", position);
    }
}
