package io.waystation.migration.remote;

/** A connected producer or consumer. */
public record Client(boolean producer, String group, String clientId, String address) {
    String key() {
        return producer + " " + group + " " + clientId;
    }
}
