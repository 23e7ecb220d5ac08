package io.waystation.system.client;

/** The clients that every compatibility test is run with. */
public enum ClientVersion {
    V4_9_8("4.9.8", "JSON"),
    V5_5_0("5.5.0", "JSON"),
    /** 5.5.0 with the binary header. */
    V5_5_0_BINARY("5.5.0", "ROCKETMQ");

    private final String version;
    private final String serialization;

    ClientVersion(String version, String serialization) {
        this.version = version;
        this.serialization = serialization;
    }

    /** The Apache version, also the name of the folder its jars are in. */
    public String version() {
        return version;
    }

    /** Value of the client's {@code rocketmq.serialize.type}. */
    String serialization() {
        return serialization;
    }

    /** A client for the cluster behind this name server, {@code host:port}. */
    public RocketClient connect(String nameServer) {
        return connect(nameServer, Identity.NONE);
    }

    /**
     * The same in a zone.
     *
     * @param zone which its clients declare; empty: none
     */
    public RocketClient connect(String nameServer, String zone) {
        return connect(nameServer, Identity.in(zone));
    }

    /** The same for somebody who says who he is. */
    public RocketClient connect(String nameServer, Identity identity) {
        return ClientLoader.of(this).connect(nameServer, identity);
    }

    @Override
    public String toString() {
        return serialization.equals("JSON") ? version : version + " binary header";
    }
}
