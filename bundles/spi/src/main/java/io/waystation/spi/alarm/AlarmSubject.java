package io.waystation.spi.alarm;

/**
 * Something that an alarm is about. The subjects of an alarm decide which limited roles see it, and
 * supply the names in its sentences.
 *
 * @param value the part of the alarm's value that concerns this subject; 0 if it is not divided
 */
public record AlarmSubject(Kind kind, String name, long value) {
    /** What a subject's name denotes. */
    public enum Kind {
        NODE,
        BROKER_GROUP,
        TOPIC,
        CONSUMER_GROUP,
        JMS_QUEUE,
        JMS_TOPIC;

        /** Returns the subject of this kind that has the given name. */
        public AlarmSubject named(String name) {
            return new AlarmSubject(this, name, 0);
        }
    }
}
