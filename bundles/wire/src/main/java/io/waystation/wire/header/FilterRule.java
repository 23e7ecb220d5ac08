package io.waystation.wire.header;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;

import org.jspecify.annotations.Nullable;

/**
 * How a POP request relates to the filter that its consumer group has for the topic. A request
 * without a rule replaces that filter. A request with a rule may ask for 0 messages, and then only
 * applies the rule. The constants' names are part of the protocol.
 */
public enum FilterRule {
    /**
     * The group must have this filter. The response is {@code SUBSCRIPTION_NOT_LATEST} if it has
     * another one. If it has none, a request for messages gets {@code SUBSCRIPTION_NOT_EXIST}.
     */
    KEEP,
    /** Like {@link #KEEP}, but a group without a filter gets this one. */
    ADOPT,
    /** The group gets this filter. */
    CHANGE;

    /** The header field with a rule's name. */
    public static final String FIELD = "waystationFilterRule";

    /** Returns the rule of a request, or null if it has none. */
    public static @Nullable FilterRule of(RemotingCommand request) {
        String name = request.optionalText(FIELD);
        try {
            return name == null ? null : valueOf(name);
        } catch (IllegalArgumentException e) {
            throw new WireException(ResponseCode.INVALID_PARAMETER, FIELD + " is unknown");
        }
    }
}
