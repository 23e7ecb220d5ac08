package io.waystation.broker.jms.selector;

import io.waystation.wire.CodedMessage;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsProtocol;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Prepares a selector's text for the artemis-selector parser. It limits the selector's size and
 * nesting depth, and rejects syntax extensions that are not part of JMS. It also replaces each
 * {@code LIKE} expression with a variable, which a {@link LikeCondition} evaluates, and
 * parenthesizes {@link Negations}.
 */
final class SelectorSource {
    private static final int DEPTH_MAX = 64;
    private static final int OPERATORS_MAX = 512;

    /** A number ends where the parser ends it, so {@code 1OR} is two tokens. */
    private static final String NUMBER =
            "(?i:0x[0-9a-f]++|(?:\\d++\\.?+\\d*+|\\.\\d++)(?:e[+-]?+\\d++)?+l?+)";

    private static final Pattern TOKEN =
            Pattern.compile(
                    "(?:'[^']*+')++|\"[^\"]*+\"|"
                            + NUMBER
                            + "|\\p{javaJavaIdentifierPart}++|--|/\\*|\\S");

    private final List<MatchResult> tokens;
    private final String text;
    private final Map<String, LikeCondition> likes = new HashMap<>();
    private final StringBuilder rewritten = new StringBuilder();
    private int copiedUpTo;

    SelectorSource(String text) {
        if (text.length() > JmsProtocol.SELECTOR_CHARS_MAX) {
            throw invalid(
                    CodedMessage.of(
                            "SELECTOR_TOO_LONG",
                            "it exceeds {0} characters",
                            JmsProtocol.SELECTOR_CHARS_MAX));
        }
        this.text = text;
        tokens = TOKEN.matcher(text).results().toList();
        int depth = 0;
        int operators = 0;
        Negations negations = new Negations();
        for (int i = 0; i < tokens.size(); i++) {
            insertBefore(i, negations.before(token(i)));
            switch (token(i).toUpperCase(Locale.ROOT)) {
                case "(" -> depth++;
                case ")" -> depth--;
                case "+", "-", "*", "/", "%", "=", "<", ">", "NOT", "IS" -> operators++;
                case "LIKE" -> replaceLike(i);
                case "XPATH", "XQUERY", "--", "/*", ":" -> throw unsupported(token(i));
                default -> {}
            }
            if (depth > DEPTH_MAX || operators > OPERATORS_MAX) {
                throw invalid(
                        CodedMessage.of(
                                "SELECTOR_TOO_COMPLEX",
                                "it exceeds {0} levels of parentheses or {1} operators",
                                DEPTH_MAX,
                                OPERATORS_MAX));
            }
        }
        rewritten.append(text, copiedUpTo, text.length()).append(negations.atEnd());
    }

    static WireException invalid(CodedMessage reason) {
        return JmsError.INVALID_SELECTOR.exception(
                CodedMessage.of("JMS_SELECTOR", "Invalid message selector: {0}", reason)
                        .at("selector"));
    }

    static WireException unsupported(String token) {
        return invalid(CodedMessage.of("SELECTOR_UNSUPPORTED", "{0} is not supported", token));
    }

    /** Refuses a selector that the parser rejects. Only the English wording quotes the parser. */
    static WireException malformed(String parserMessage) {
        CodedMessage summary = CodedMessage.of("SELECTOR_SYNTAX", "it has a syntax error");
        return invalid(new CodedMessage(parserMessage, summary.codes()));
    }

    List<String> tokens() {
        return tokens.stream().map(MatchResult::group).toList();
    }

    String rewritten() {
        return rewritten.toString();
    }

    /**
     * Returns the {@code LIKE} conditions, keyed by the name of the variable that replaces each one
     * in the selector text.
     */
    Map<String, LikeCondition> likes() {
        return Map.copyOf(likes);
    }

    private void insertBefore(int index, String inserted) {
        if (!inserted.isEmpty()) {
            int position = tokens.get(index).start();
            rewritten.append(text, copiedUpTo, position).append(inserted);
            copiedUpTo = position;
        }
    }

    private void replaceLike(int index) {
        boolean isNegated = token(index - 1).equalsIgnoreCase("NOT");
        boolean hasEscape = token(index + 2).equalsIgnoreCase("ESCAPE");
        int first = index - (isNegated ? 2 : 1);
        int escape = LikeCondition.NO_ESCAPE;
        if (hasEscape) {
            if (literal(index + 3).length() != 1) {
                throw invalid(
                        CodedMessage.of(
                                "SELECTOR_ESCAPE", "ESCAPE requires exactly one character"));
            }
            escape = literal(index + 3).charAt(0);
        }
        String variable = "JMS_Waystation_like" + likes.size();
        likes.put(variable, LikeCondition.of(identifier(first), literal(index + 1), escape));
        rewritten.append(text, copiedUpTo, tokens.get(first).start());
        rewritten.append('(').append(variable).append(isNegated ? "=FALSE)" : "=TRUE)");
        copiedUpTo = tokens.get(index + (hasEscape ? 3 : 1)).end();
    }

    private String identifier(int index) {
        String token = token(index);
        if (token.length() > 2 && token.startsWith("\"")) {
            return token.substring(1, token.length() - 1);
        }
        if (token.isEmpty()
                || !Character.isJavaIdentifierStart(token.charAt(0))
                || token.matches("(?i)NULL|TRUE|FALSE|NOT|AND|OR|BETWEEN|LIKE|IN|IS|ESCAPE")) {
            throw invalid(
                    CodedMessage.of("SELECTOR_LIKE_OPERAND", "LIKE must follow an identifier"));
        }
        return token;
    }

    private String literal(int index) {
        String token = token(index);
        if (token.length() < 2 || !token.startsWith("'")) {
            throw invalid(
                    CodedMessage.of(
                            "SELECTOR_LIKE_LITERAL", "LIKE and ESCAPE require a string literal"));
        }
        return valueOf(token);
    }

    /** Returns the value of a string literal. */
    static String valueOf(String literal) {
        return literal.substring(1, literal.length() - 1).replace("''", "'");
    }

    private String token(int index) {
        return index >= 0 && index < tokens.size() ? tokens.get(index).group() : "";
    }
}
