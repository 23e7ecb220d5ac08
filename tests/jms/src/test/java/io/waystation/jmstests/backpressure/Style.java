package io.waystation.jmstests.backpressure;

import jakarta.jms.DeliveryMode;

import java.util.List;
import java.util.stream.Stream;

/** A way in which applications send. */
enum Style {
    OPENWIRE("openwire"),
    OPENWIRE_ASYNC("openwire", "useAsyncSend=true"),
    OPENWIRE_NON_PERSISTENT("openwire"),
    AMQP("amqp"),
    AMQP_ASYNC("amqp", "forceAsyncSend=true"),
    AMQP_NON_PERSISTENT("amqp"),
    AMQP_PRESETTLED("amqp", "presettlePolicy.presettleProducers=true"),
    STOMP("stomp"),
    STOMP_WITHOUT_RECEIPT("stomp");

    final String protocol;
    private final String option;

    Style(String protocol) {
        this(protocol, null);
    }

    Style(String protocol, String option) {
        this.protocol = protocol;
        this.option = option;
    }

    static List<Style> heard() {
        return List.of(OPENWIRE, AMQP, STOMP);
    }

    static List<Style> unheard() {
        return Stream.of(values()).filter(style -> !style.isHeard()).toList();
    }

    /** Returns whether the application waits for the outcome of each send. */
    boolean isHeard() {
        return heard().contains(this);
    }

    int deliveryMode() {
        return this == OPENWIRE_NON_PERSISTENT || this == AMQP_NON_PERSISTENT
                ? DeliveryMode.NON_PERSISTENT
                : DeliveryMode.PERSISTENT;
    }

    /** Returns the options of a JMS connection. */
    String[] options() {
        return Stream.ofNullable(option).toArray(String[]::new);
    }
}
