package io.waystation.drill;

/**
 * The unique identifier of a drill message. Each message body starts with its label.
 *
 * @param sequence the message's sequence number within its producer, in send order
 */
public record MessageLabel(String producer, long sequence) {

    /** Terminates the label. The rest of the body is padding. */
    private static final char END = '|';

    private static final char SEPARATOR = '#';

    String body(int length) {
        String name = producer + SEPARATOR + sequence + END;
        return name + "x".repeat(Math.max(0, length - name.length()));
    }

    /**
     * Parses the label at the start of a message body.
     *
     * @throws IllegalArgumentException if the body does not start with a label
     */
    static MessageLabel ofBody(String body) {
        int separator = body.indexOf(SEPARATOR);
        int end = body.indexOf(END);
        if (separator < 0 || end < separator) {
            throw new IllegalArgumentException("not a message of the drill: " + body);
        }
        return new MessageLabel(
                body.substring(0, separator), Long.parseLong(body.substring(separator + 1, end)));
    }

    @Override
    public String toString() {
        return producer + SEPARATOR + sequence;
    }
}
