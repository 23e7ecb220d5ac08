package io.waystation.broker.jms.request;

import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

/** A decoded and authenticated request. */
public record JmsRequest(
        ClientLink link, Caller caller, JmsOperation operation, JmsFields fields) {}
