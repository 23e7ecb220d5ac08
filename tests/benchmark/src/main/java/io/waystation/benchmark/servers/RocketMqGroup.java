package io.waystation.benchmark.servers;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The brokers of one RocketMQ broker group. The first one comes with the name server. */
public final class RocketMqGroup {
    private RocketMqGroup() {}

    /**
     * Returns a master with synchronous slaves, or a DLedger group. The caller starts them in
     * order.
     */
    public static List<MessageServer> create(int count, boolean isDledger, ServerSettings common) {
        int port = FreePorts.allocate(count);
        String peers =
                IntStream.range(0, count)
                        .mapToObj(id -> "n" + id + "-127.0.0.1:" + (port + id))
                        .collect(Collectors.joining(";"));
        List<MessageServer> brokers = new ArrayList<>();
        for (int id = 0; id < count; id++) {
            List<String> settings = new ArrayList<>();
            if (isDledger) {
                settings.addAll(List.of("enableDLegerCommitLog=true", "dLegerGroup=broker-a"));
                settings.addAll(List.of("dLegerPeers=" + peers, "dLegerSelfId=n" + id));
            } else if (id > 0) {
                settings.addAll(List.of("brokerRole=SLAVE", "brokerId=" + id));
            } else if (count > 1) {
                settings.addAll(List.of("brokerRole=SYNC_MASTER", "inSyncReplicas=" + count));
            }
            if (id > 0) {
                settings.add("namesrvAddr=" + brokers.getFirst().nameServer());
            }
            settings.addAll(common.extra());
            brokers.add(ServerKind.ROCKETMQ.create(common.with(settings)));
        }
        return brokers;
    }
}
