package io.waystation.internal.call;

/**
 * The part of an audit record that a request determines.
 *
 * @param action its name without the prefix {@code BROKER_}, which must not change after a release
 * @param target the consumer group and the topic, if the request has them, separated by a space
 * @param details the other arguments as {@code name=value}, separated by spaces
 */
public record AuditEntry(String action, String target, String details) {}
