package io.waystation.wire.body;

/** The response body of VIEW_BROKER_STATS_DATA: the recent totals and rates of one counter. */
public final class TrafficStats {

    private static final int MINUTE_S = 60;
    private static final int HOUR_S = 3_600;
    private static final int DAY_S = 86_400;

    private final long minute;
    private final long hour;
    private final long day;

    /** Creates the statistics from the counts of the last minute, hour and day. */
    public TrafficStats(long minute, long hour, long day) {
        this.minute = minute;
        this.hour = hour;
        this.day = day;
    }

    public byte[] encode() {
        return JsonWriter.object(out ->
                out.object("statsDay", in -> write(in, day, DAY_S))
                        .object("statsHour", in -> write(in, hour, HOUR_S))
                        .object("statsMinute", in -> write(in, minute, MINUTE_S)));
    }

    private static void write(JsonWriter out, long count, int seconds) {
        out.field("avgpt", 0.0).field("sum", count).field("tps", (double) count / seconds);
    }
}
