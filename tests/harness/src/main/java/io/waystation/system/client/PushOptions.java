package io.waystation.system.client;

/**
 * The configuration of a push consumer.
 *
 * @param from the start position for a group without a committed offset
 * @param timestampMs the start time for {@link StartFrom#TIMESTAMP}; the client truncates it to
 *     whole seconds
 * @param commitIntervalMs the interval between automatic offset commits
 * @param style the less common options
 */
public record PushOptions(
        String group,
        String topic,
        String expression,
        boolean broadcasting,
        StartFrom from,
        long timestampMs,
        int commitIntervalMs,
        Style style) {

    /** The start position for a group without a committed offset. */
    public enum StartFrom {
        FIRST,
        LAST,
        TIMESTAMP
    }

    /**
     * The less common options of a push consumer.
     *
     * @param isOrderly whether each queue's messages are consumed in order, under the queue's lock
     * @param isSql true if the filter expression is SQL92, false if it is a tag expression
     * @param retriesMax the client-side limit on redeliveries, or -1 for the client's default
     * @param isTraced whether message tracing is enabled
     * @param secondTopic an additional topic to subscribe to without a filter, or empty for none
     */
    public record Style(
            boolean isOrderly,
            boolean isSql,
            int retriesMax,
            boolean isTraced,
            String secondTopic) {
        static final Style PLAIN = new Style(false, false, -1, false, "");
    }

    /**
     * Returns the default options: clustering mode, all tags, start at the earliest offset, and the
     * client's default commit interval.
     */
    public static PushOptions of(String group, String topic) {
        return new PushOptions(group, topic, "*", false, StartFrom.FIRST, 0, 5000, Style.PLAIN);
    }

    public PushOptions filteredBy(String newExpression) {
        return new PushOptions(
                group,
                topic,
                newExpression,
                broadcasting,
                from,
                timestampMs,
                commitIntervalMs,
                style);
    }

    /** Returns a copy that filters by an SQL92 expression. */
    public PushOptions filteredBySql(String newExpression) {
        return filteredBy(newExpression)
                .styled(
                        new Style(
                                style.isOrderly,
                                true,
                                style.retriesMax,
                                style.isTraced,
                                style.secondTopic));
    }

    public PushOptions inOrder() {
        return styled(
                new Style(true, style.isSql, style.retriesMax, style.isTraced, style.secondTopic));
    }

    public PushOptions retriedAtMost(int newRetriesMax) {
        return styled(
                new Style(
                        style.isOrderly,
                        style.isSql,
                        newRetriesMax,
                        style.isTraced,
                        style.secondTopic));
    }

    public PushOptions traced() {
        return styled(
                new Style(style.isOrderly, style.isSql, style.retriesMax, true, style.secondTopic));
    }

    /** Returns a copy that also subscribes to a second topic, without a filter. */
    public PushOptions and(String secondTopic) {
        return styled(
                new Style(
                        style.isOrderly,
                        style.isSql,
                        style.retriesMax,
                        style.isTraced,
                        secondTopic));
    }

    private PushOptions styled(Style newStyle) {
        return new PushOptions(
                group,
                topic,
                expression,
                broadcasting,
                from,
                timestampMs,
                commitIntervalMs,
                newStyle);
    }

    public PushOptions toEveryMember() {
        return new PushOptions(
                group, topic, expression, true, from, timestampMs, commitIntervalMs, style);
    }

    public PushOptions from(StartFrom newFrom) {
        return new PushOptions(
                group,
                topic,
                expression,
                broadcasting,
                newFrom,
                timestampMs,
                commitIntervalMs,
                style);
    }

    public PushOptions fromTimestamp(long newTimestampMs) {
        return new PushOptions(
                group,
                topic,
                expression,
                broadcasting,
                StartFrom.TIMESTAMP,
                newTimestampMs,
                commitIntervalMs,
                style);
    }

    public PushOptions commitEveryMs(int newCommitIntervalMs) {
        return new PushOptions(
                group,
                topic,
                expression,
                broadcasting,
                from,
                timestampMs,
                newCommitIntervalMs,
                style);
    }
}
