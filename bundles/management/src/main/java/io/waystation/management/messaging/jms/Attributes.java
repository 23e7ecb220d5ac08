package io.waystation.management.messaging.jms;

import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import java.util.Objects;

/**
 * Provides access by name to the attributes of one list item in a broker's JMS management response.
 */
public record Attributes(JmsFields item) {
    public long number(String name) {
        return ((Number) get(name)).longValue();
    }

    public String text(String name) {
        return get(name).toString();
    }

    public boolean flag(String name) {
        return Boolean.TRUE.equals(item.get(JmsField.PROPERTIES).get(name));
    }

    private Object get(String name) {
        return Objects.requireNonNull(item.get(JmsField.PROPERTIES).get(name), name);
    }
}
