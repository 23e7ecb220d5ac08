package io.waystation.bridge.activemq;

import io.waystation.spi.text.Text;

/** ActiveMQ may restrict access in a way that the import cannot read, so no user is imported. */
final class UnknownRestriction extends Exception {
    private static final long serialVersionUID = 1;

    final transient Element element;
    final Text detail;

    UnknownRestriction(Element element, Text detail) {
        this.element = element;
        this.detail = detail;
    }

    UnknownRestriction(Element element) {
        this(
                element,
                Text.of(
                        "ACTIVEMQ_RESTRICTION",
                        "This element may restrict access in a way that cannot be imported. To"
                            + " import the users without that restriction, remove it from a copy of"
                            + " the file"));
    }

    /** Throws unless all attributes and children of an element have been read. */
    static void requireUnderstood(Element element) throws UnknownRestriction {
        if (!element.isUnderstood()) {
            throw new UnknownRestriction(
                    element.children.stream()
                            .filter(child -> !child.isRead())
                            .findFirst()
                            .orElse(element));
        }
    }
}
