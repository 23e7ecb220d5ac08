package io.waystation.gateway.queue;

import io.waystation.gateway.memory.Intake;
import io.waystation.gateway.memory.Outflow;
import io.waystation.spi.cluster.ClusterFeatures;

import java.util.function.ObjLongConsumer;

/**
 * What a connection to the queues needs from its port.
 *
 * @param onDropped receives the reason and the number of sends that are lost, although their client
 *     may never learn of it
 */
public record QueueContext(
        Intake intake,
        Outflow outflow,
        ClusterFeatures features,
        ObjLongConsumer<String> onDropped) {}
