package io.waystation.jmstests.differential;

import java.util.Locale;

/** A protocol, with the client that speaks it: ActiveMQ's, Qpid JMS, or plain frames. */
enum Protocol {
    OPENWIRE("OpenWire"),
    AMQP("AMQP"),
    STOMP("STOMP");

    final String title;

    Protocol(String title) {
        this.title = title;
    }

    String id() {
        return name().toLowerCase(Locale.ROOT);
    }
}
