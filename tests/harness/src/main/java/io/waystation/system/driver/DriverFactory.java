package io.waystation.system.driver;

import io.waystation.system.client.Identity;
import io.waystation.system.client.RocketClient;

import org.apache.rocketmq.common.MQVersion;

import java.util.function.BiFunction;

/**
 * What the class loader of a client version looks for: makes a client for a name server, with what
 * it says of itself.
 */
public final class DriverFactory implements BiFunction<String, Identity, RocketClient> {

    public DriverFactory() {
        if (MQVersion.getVersionDesc(MQVersion.CURRENT_VERSION).startsWith("V5_")) {
            EventThreads.wakeAtShutdown();
        }
    }

    @Override
    public RocketClient apply(String nameServer, Identity identity) {
        return new DriverClient(nameServer, identity);
    }
}
