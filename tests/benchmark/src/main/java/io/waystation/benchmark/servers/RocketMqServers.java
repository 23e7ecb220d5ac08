package io.waystation.benchmark.servers;

import io.waystation.benchmark.load.Target;
import io.waystation.benchmark.load.Waits;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Identity;
import io.waystation.system.client.RocketClient;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.MigrationSource;
import io.waystation.system.server.RocketMqProxy;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;
import io.waystation.system.server.ServerSettings.Flush;

import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A RocketMQ broker group with its name server and, for gRPC, its proxy. */
final class RocketMqServers implements Servers {
    private static final String NEW_CERTIFICATE =
            "openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj"
                    + " /CN=rocketmq -addext subjectAltName=IP:127.0.0.1";

    private final Path files = ServerKind.ROCKETMQ.newDirectory();
    private final Layout layout;
    private final boolean isGrpc;
    private final List<MessageServer> brokers;
    private @Nullable RocketMqProxy proxy;

    RocketMqServers(Layout layout, boolean isGrpc) {
        this.layout = layout;
        this.isGrpc = isGrpc;
        List<String> settings =
                new ArrayList<>(
                        layout.hasAccessControl ? MigrationSource.policySettings() : List.of());
        // On a slow machine, pipelined sends exceed the default of 200 ms, and would be refused.
        settings.add("waitTimeMillsInSendQueue=3000");
        layout.settings.forEach((key, value) -> settings.add(key + "=" + value));
        List<String> flags = new ArrayList<>(layout.jvmFlags);
        if (layout.hasTls) {
            flags.add("-Dtls.test.mode.enable=false");
            flags.add("-Dtls.server.keyPath=" + files.resolve("key.pem"));
            flags.add("-Dtls.server.certPath=" + files.resolve("cert.pem"));
        }
        brokers =
                RocketMqGroup.create(
                        layout.nodes,
                        layout.isRaft,
                        ServerSettings.defaults()
                                .asShipped()
                                .flush(layout.isAsyncFlush ? Flush.ASYNC : Flush.SYNC)
                                .with(settings)
                                .withJvmFlags(flags.toArray(String[]::new)));
    }

    @Override
    public void start(List<String> topics) throws IOException, InterruptedException {
        ProcessBuilder openssl = new ProcessBuilder(NEW_CERTIFICATE.split(" ", -1));
        if (layout.hasTls && openssl.directory(files.toFile()).start().waitFor() != 0) {
            throw new IOException("Failed: " + NEW_CERTIFICATE);
        }
        brokers.forEach(MessageServer::start);
        Path keys =
                Files.write(
                        files.resolve("admin.yml"),
                        List.of(
                                "accessKey: " + MigrationSource.ADMIN,
                                "secretKey: " + MigrationSource.ADMIN_SECRET));
        try (RocketClient client =
                ClientVersion.V5_5_0.connect(address(""), Identity.withCredentials(keys))) {
            for (String topic : topics) {
                // DLedger has no master until its election ends.
                String create = "updateTopic -t %s -r %d -w %d".formatted(topic, QUEUES, QUEUES);
                Awaitility.await(create)
                        .atMost(Waits.LIMIT)
                        .until(() -> mqadmin(client, create), output -> output.contains("success"));
            }
            if (layout.hasAccessControl) {
                mqadmin(client, "createUser -u " + Target.USER + " -p " + Target.SECRET);
                mqadmin(
                        client,
                        "createAcl -r Topic:*,Group:* -a Pub,Sub -d Allow -s User:" + Target.USER);
            }
        }
        if (isGrpc) {
            proxy = RocketMqProxy.forBenchmark(brokers.getFirst());
        }
    }

    private static String mqadmin(RocketClient client, String command) {
        return client.mqadmin((command + " -c DefaultCluster").split(" ", -1));
    }

    @Override
    public String address(String protocol) {
        return proxy == null || protocol.isEmpty()
                ? brokers.getFirst().nameServer()
                : proxy.endpoint();
    }

    @Override
    public @Nullable Path authority() {
        return layout.hasTls ? files.resolve("cert.pem") : null;
    }

    @Override
    public List<Long> pids() {
        return Stream.concat(
                        brokers.stream().map(MessageServer::pids),
                        Stream.ofNullable(proxy).map(RocketMqProxy::pids))
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public void close() {
        if (proxy != null) {
            proxy.close();
        }
        brokers.forEach(MessageServer::close);
        brokers.forEach(broker -> Directories.delete(broker.directory()));
        Directories.delete(files);
    }
}
