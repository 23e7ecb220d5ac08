package io.waystation.broker.filter;

import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.message.MessageProperties;
import io.waystation.wire.message.StoredMessage;

import org.apache.rocketmq.filter.expression.BooleanExpression;
import org.apache.rocketmq.filter.expression.EvaluationContext;
import org.apache.rocketmq.filter.expression.MQFilterException;
import org.apache.rocketmq.filter.parser.SelectorParser;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Map;

/**
 * Accepts messages whose properties satisfy an SQL92 expression in RocketMQ's dialect. A message
 * for which the expression cannot be evaluated is filtered out. Immutable.
 */
final class SqlFilter implements MessageFilter {
    private static final int CHARS_MAX = 16_384;

    private final BooleanExpression expression;

    private SqlFilter(BooleanExpression expression) {
        this.expression = expression;
    }

    /**
     * Parses an SQL92 filter expression.
     *
     * @throws WireException with {@code SUBSCRIPTION_PARSE_FAILED} if the expression is invalid or
     *     too long
     */
    static SqlFilter of(String expression) {
        if (expression.length() > CHARS_MAX) {
            throw illegal("it has more than " + CHARS_MAX + " characters");
        }
        try {
            return new SqlFilter(SelectorParser.parse(expression));
        } catch (MQFilterException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw illegal(String.valueOf(cause.getMessage()).lines().findFirst().orElse(""));
        }
    }

    private static WireException illegal(String reason) {
        return new WireException(
                ResponseCode.SUBSCRIPTION_PARSE_FAILED,
                "the SQL92 expression is illegal: " + reason);
    }

    @Override
    public boolean test(int tagsHash) {
        return true;
    }

    @Override
    public boolean passes(ByteBuffer message) {
        ByteBuffer properties =
                new StoredMessage().wrap(message, message.position()).propertiesBytes();
        try {
            return Boolean.TRUE.equals(expression.evaluate(new Properties(properties)));
        } catch (Exception e) {
            // The evaluator throws if the expression expects a number and the property is not
            // numeric.
            return false;
        }
    }

    /** Exposes a message's properties to the expression as strings. */
    private record Properties(ByteBuffer bytes) implements EvaluationContext {
        @Override
        public @Nullable Object get(String name) {
            return MessageProperties.get(bytes, name);
        }

        @Override
        public Map<String, Object> keyValues() {
            return Map.of();
        }
    }
}
