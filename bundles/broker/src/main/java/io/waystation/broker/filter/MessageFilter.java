package io.waystation.broker.filter;

import io.waystation.broker.group.Names;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.BodyException;
import io.waystation.wire.body.SubscriptionData;

import java.nio.ByteBuffer;
import java.util.function.IntPredicate;

/**
 * Which messages a subscription wants: as a predicate by the hash of their tags, which the store
 * asks before it reads a message, then by the message itself. Immutable.
 */
public interface MessageFilter extends IntPredicate {

    /**
     * @param message the stored message, which stays as it is
     */
    default boolean passes(ByteBuffer message) {
        return true;
    }

    /**
     * The filter of a subscription.
     *
     * @throws WireException (23) when its expression cannot be understood, (1) when expressions of
     *     its type are not known
     */
    static MessageFilter of(SubscriptionData subscription) {
        return switch (subscription.expressionType()) {
            case SubscriptionData.TAG -> TagFilter.of(subscription);
            case SubscriptionData.SQL92 -> SqlFilter.of(subscription.expression());
            default ->
                    throw new WireException(
                            ResponseCode.SYSTEM_ERROR,
                            "filtering by "
                                    + Names.printable(subscription.expressionType())
                                    + " is not supported");
        };
    }

    /**
     * The filter of a request that brings its own expression; see {@link #of(SubscriptionData)}.
     */
    static MessageFilter of(String topic, String expressionType, String expression) {
        try {
            return of(SubscriptionData.of(topic, expression, expressionType, 0));
        } catch (BodyException e) {
            throw new WireException(
                    ResponseCode.SUBSCRIPTION_PARSE_FAILED, String.valueOf(e.getMessage()));
        }
    }
}
