package io.waystation.broker.group.format;

/**
 * The due time and log position of a scheduled or half message. Instances are ordered by time, then
 * by position.
 *
 * @param timeMs the due time in milliseconds since 1970
 * @param position the log position of the message's entry
 */
public record DueEntry(long timeMs, long position) implements Comparable<DueEntry> {
    @Override
    public int compareTo(DueEntry other) {
        int byTime = Long.compare(timeMs, other.timeMs);
        return byTime != 0 ? byTime : Long.compare(position, other.position);
    }
}
