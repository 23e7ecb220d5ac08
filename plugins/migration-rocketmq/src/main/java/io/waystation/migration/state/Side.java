package io.waystation.migration.state;

/** One of the two clusters. The names are stored, and part of the API. */
public enum Side {
    ROCKETMQ("RocketMQ"),
    WAYSTATION("Waystation");

    private final String product;

    Side(String product) {
        this.product = product;
    }

    public String product() {
        return product;
    }

    public Side other() {
        return this == ROCKETMQ ? WAYSTATION : ROCKETMQ;
    }
}
