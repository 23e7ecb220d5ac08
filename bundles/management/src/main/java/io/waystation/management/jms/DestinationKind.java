package io.waystation.management.jms;

/** The kind of a JMS destination. Queues and topics have separate namespaces. */
public enum DestinationKind {
    QUEUE,
    TOPIC
}
