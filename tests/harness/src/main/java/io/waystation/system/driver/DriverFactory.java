package io.waystation.system.driver;

import io.waystation.system.client.Identity;
import io.waystation.system.client.RocketClient;

import org.apache.rocketmq.common.MQVersion;

import java.util.function.BiFunction;

/**
 * The entry point of the {@code driver} package, loaded by reflection for each RocketMQ client
 * version. It creates a client from a name server address and an {@link Identity}.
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
