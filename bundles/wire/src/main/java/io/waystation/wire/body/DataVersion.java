package io.waystation.wire.body;

/** The version of a configuration table, which clients use to detect changes. */
public final class DataVersion {

    private final long stateVersion;
    private final long timestampMs;
    private final long counter;

    public DataVersion(long stateVersion, long timestampMs, long counter) {
        this.stateVersion = stateVersion;
        this.timestampMs = timestampMs;
        this.counter = counter;
    }

    void write(JsonWriter out) {
        out.field("counter", counter)
                .field("stateVersion", stateVersion)
                .field("timestamp", timestampMs);
    }
}
