package io.waystation.migration.remote;

/** A connected producer or consumer. */
public record Client(boolean producer, String group, String clientId, String address) {
    /** Returns {@code producer} or {@code consumer}. */
    public String kind() {
        return producer ? "producer" : "consumer";
    }

    /** Returns the group and the client id, for the operator. */
    public String label() {
        return group + " (" + clientId + ")";
    }

    String key() {
        return producer + " " + group + " " + clientId;
    }
}
