package io.waystation.management.jms;

/** Queues and topics have separate namespaces. */
public enum DestinationKind {
    QUEUE,
    TOPIC
}
