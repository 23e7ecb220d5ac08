package io.waystation.spi.settings.data;

/**
 * The value of a data setting, with its provenance. Immutable.
 *
 * @param value the normalized text; empty for a group option that was removed
 * @param version orders the changes of one setting: the time of the change in milliseconds since
 *     the epoch, or 0 for a group's initial value
 * @param origin who or what chose the value, in English
 * @param requested whether an operator asked for it, so that it may delete unread messages
 */
public record DataSetting(String value, long version, String origin, boolean requested) {}
