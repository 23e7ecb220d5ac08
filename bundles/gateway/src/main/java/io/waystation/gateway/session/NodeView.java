package io.waystation.gateway.session;

import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.settings.data.DataSettings;
import io.waystation.internal.tls.NodeTls;
import io.waystation.wire.body.RetryDelays;
import io.waystation.wire.net.RelayKey;

import java.util.List;

/**
 * What sessions need from their node. Thread-safe.
 *
 * @param zones resolves a client's zone; an unknown zone has an empty name
 * @param zone this node's zone
 */
public record NodeView(
        RouteRegistry routes,
        ClientAccess access,
        NodeTls tls,
        ClientZones zones,
        String zone,
        RelayKey relayKey,
        DataSettings settings) {

    int bodyBytesMax() {
        return Integer.parseInt(settings.valueInForce("broker.message.bytesMax"));
    }

    /** Returns the pauses between a consumer's attempts, unless its group has its own. */
    int delayDaysMax() {
        return Integer.parseInt(settings.valueInForce("broker.timer.daysMax"));
    }

    List<Long> retryDelaysMs() {
        return RetryDelays.parse(settings.valueInForce("broker.delay.levels"));
    }
}
