package io.waystation.bridge.run;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.home.HomeLink;
import io.waystation.client.WaystationException;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.connect.Cluster;
import io.waystation.spi.text.Text;
import io.waystation.wire.net.IoThreads;

import java.util.function.BooleanSupplier;

/** Finds the master of the JMS home group, and connects bridges to it. Thread-safe. */
public final class HomeMaster implements AutoCloseable {
    private final Cluster cluster;
    private final BooleanSupplier isMirror;
    private final IoThreads threads = new IoThreads("bridge-io", 1);
    private volatile Location last = new Location("", "");

    /** The master's node and its address for clients. */
    record Location(String node, String address) {}

    public HomeMaster(Cluster cluster, BooleanSupplier isMirror) {
        this.cluster = cluster;
        this.isMirror = isMirror;
    }

    /** Returns whether the other site is the primary of the JMS home group. */
    boolean isAtOtherSite() {
        return isMirror.getAsBoolean();
    }

    /** Asks the name servers, and throws a {@code ManagementException} if there is no master. */
    Location find() {
        try {
            Location found = last;
            String address = cluster.admin().jmsMaster();
            if (!address.equals(found.address)) {
                found = new Location(cluster.status(address).node(), address);
                last = found;
            }
            return found;
        } catch (WaystationException e) {
            throw new ManagementException(Reason.FAILED, unavailable(e), e);
        }
    }

    HomeLink connect(Location master, Bridge bridge) {
        return new HomeLink(threads, cluster.remotingOptions(), master.address, bridge.clientId());
    }

    static Text unavailable(Throwable cause) {
        return Text.of(
                "BRIDGE_HOME_UNAVAILABLE",
                "The JMS home group is unavailable ({0}). See the cluster's alarms",
                cause.getMessage());
    }

    @Override
    public void close() {
        threads.close();
    }
}
