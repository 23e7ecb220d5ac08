package io.waystation.system.client;

/**
 * How a push consumer is made.
 *
 * @param from where a group without an offset begins
 * @param timestampMs for {@link StartFrom#TIMESTAMP}; the client's protocol has whole seconds
 * @param commitIntervalMs how often the client sends its offsets to the server
 * @param style what else is other than a plain consumer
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

    /** Where a group without an offset begins. */
    public enum StartFrom {
        FIRST,
        LAST,
        TIMESTAMP
    }

    /**
     * What few consumers want.
     *
     * @param isOrderly one message of a queue after the other, under the queue's lock
     * @param isSql whether the expression is SQL92, otherwise tags
     * @param retriesMax the client's own limit; -1 for its default
     * @param isTraced whether it sends what it did to the trace topic
     * @param secondTopic of which it wants everything, too; empty: none
     */
    public record Style(
            boolean isOrderly,
            boolean isSql,
            int retriesMax,
            boolean isTraced,
            String secondTopic) {
        static final Style PLAIN = new Style(false, false, -1, false, "");
    }

    /** Clustering, every tag, from the first message on, the client's own commit interval. */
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

    /** Filtered by an SQL92 expression. */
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

    /** Subscribes to all of another topic, too. */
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
