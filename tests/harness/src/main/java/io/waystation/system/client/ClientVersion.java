package io.waystation.system.client;

/** The RocketMQ client versions that the compatibility tests run with. */
public enum ClientVersion {
    V4_9_8("4.9.8", "JSON"),
    V5_5_0("5.5.0", "JSON"),
    /** Version 5.5.0 with binary instead of JSON header serialization. */
    V5_5_0_BINARY("5.5.0", "ROCKETMQ");

    private final String version;
    private final String serialization;

    ClientVersion(String version, String serialization) {
        this.version = version;
        this.serialization = serialization;
    }

    /** Returns the Apache RocketMQ version, which also identifies the directory of its jars. */
    public String version() {
        return version;
    }

    /** Returns the value of the client's {@code rocketmq.serialize.type} property. */
    String serialization() {
        return serialization;
    }

    /** Creates a client for the name server at the given {@code host:port}. */
    public RocketClient connect(String nameServer) {
        return connect(nameServer, Identity.NONE);
    }

    /**
     * Creates a client that sends the name of its availability zone with each request.
     *
     * @param zone the zone name, or empty to send none
     */
    public RocketClient connect(String nameServer, String zone) {
        return connect(nameServer, Identity.inZone(zone));
    }

    /** Creates a client that uses the given zone or credentials. */
    public RocketClient connect(String nameServer, Identity identity) {
        return ClientLoader.of(this).connect(nameServer, identity);
    }

    @Override
    public String toString() {
        return serialization.equals("JSON") ? version : version + " binary header";
    }
}
