package io.waystation.webapp.ui.messaging.jms;

import io.waystation.management.messaging.jms.JmsConsumer.Producer;
import io.waystation.webapp.ui.ConsoleView;

/** The recent producers of one JMS destination. */
final class ProducerTable extends JmsTable<Producer> {
    ProducerTable(ConsoleView view) {
        super(view, "senders", each -> each.address() + " " + each.user() + " " + each.clientId());
        grid.whenEmpty("topics.noSenders");
        grid.text("jms.address", Producer::address);
        grid.text("jms.clientId", Producer::clientId);
        grid.text("jms.user", Producer::user);
        grid.time("topics.lastSend", Producer::lastAtMs);
    }
}
