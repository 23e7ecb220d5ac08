package io.waystation.simulation.certificate;

import io.waystation.grpc.GrpcProtocol;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.gateway.Gateways;
import io.waystation.spi.GroupName;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.net.Addresses;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingClient;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RequestRouter;
import io.waystation.wire.net.TlsOptions;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Nodes with permissive TLS, access control, required certificates and the users "shop" and
 * "billing". Only "shop" may use the topic "orders".
 */
final class CertifiedNodes implements AutoCloseable {
    static final String PATH = "/client-certificates";
    static final String SECRET = "secret-of-the-user";

    final Gateways nodes;
    final TestAuthority company = TestAuthority.root("Company CA");
    final Path trustStore;
    private final Path directory;
    private final IoThreads threads = new IoThreads("certificate-test", 1);

    CertifiedNodes(Path directory, int count) throws Exception {
        this.directory = directory;
        nodes = new Gateways(directory, count, "grpc", GrpcProtocol::new, Map.of());
        if (count > 1) {
            nodes.awaitInSync();
        }
        nodes.createTopic("orders", 1);
        nodes.addUser("shop", SECRET, Map.of("*", "PUB|SUB", "denied", "DENY"), Map.of("*", "SUB"));
        nodes.addUser("billing", SECRET, Map.of("invoices", "PUB"), Map.of());
        nodes.enforceAccessControl();
        nodes.secureNameServer(0);
        api().upload(PATH + "/authorities", company.pem());
        trustStore =
                Files.writeString(
                        directory.resolve("ca.pem"),
                        api().put("/tls/mode", Map.of("mode", "permissive"))
                                .path("trustPem")
                                .asText());
        nodes.await(
                "TLS on all nodes",
                () ->
                        api().get("/tls").path("nodes").findValuesAsText("mode").stream()
                                        .filter("permissive"::equals)
                                        .count()
                                == count);
        if (count > 1) {
            nodes.awaitInSync();
        }
        setMode("required");
    }

    NodeApi api() throws Exception {
        return nodes.administrator();
    }

    void setMode(String mode) throws Exception {
        api().put(PATH + "/mode", Map.of("mode", mode));
    }

    Path keyStore(TlsIdentity identity) throws Exception {
        return Files.writeString(Files.createTempFile(directory, "client", ".pem"), identity.pem());
    }

    TlsOptions anonymous() {
        return TlsOptions.trusting(trustStore);
    }

    TlsOptions presenting(TlsIdentity identity) throws Exception {
        return anonymous().presenting(keyStore(identity), null);
    }

    /** Returns the address of the master, or of a slave. */
    String broker(boolean isMaster) {
        return nodes.routes().replicas(new GroupName(Gateways.GROUP)).stream()
                .filter(route -> (route.brokerId() == 0) == isMaster)
                .findFirst()
                .orElseThrow()
                .address();
    }

    RemotingChannel connect(String address, RemotingOptions options) {
        return new RemotingClient(threads, new RequestRouter(), options)
                .connect(Addresses.parse(address), 60_000)
                .join();
    }

    /** Sends one message, and returns "OK" or the broker's refusal. */
    static String send(RemotingChannel channel, String topic) {
        return call(
                channel,
                RemotingCommand.request(RequestCode.SEND_MESSAGE_V2)
                        .add("a", "senders")
                        .add("b", topic)
                        .add("c", "TBW102")
                        .add("d", 1)
                        .add("e", 0)
                        .add("f", 0)
                        .add("g", System.currentTimeMillis())
                        .add("h", 0)
                        .withBody("text".getBytes(StandardCharsets.UTF_8)));
    }

    static String call(RemotingChannel channel, RemotingCommand request) {
        RemotingCommand response = channel.call(request, 60_000).join();
        String outcome = response.code() == 0 ? "OK" : response.code() + " " + response.remark();
        response.release();
        return outcome;
    }

    @Override
    public void close() {
        threads.close();
        nodes.close();
    }
}
