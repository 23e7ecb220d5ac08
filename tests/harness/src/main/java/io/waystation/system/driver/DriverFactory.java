package io.waystation.system.driver;

import io.waystation.system.client.Identity;
import io.waystation.system.client.RocketClient;

import org.apache.rocketmq.common.MQVersion;

import java.util.function.BiFunction;

/**
 * The driver's entry point, which is loaded by name for each client version. It creates a client
 * from a name server address and an {@link Identity}.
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
