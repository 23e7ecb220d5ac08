package io.waystation.broker.node;

import io.waystation.broker.group.health.DiskUsage;
import io.waystation.broker.group.site.SiteSetup;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.certificate.CertificateCheck;
import io.waystation.internal.certificate.ClientCertificates;
import io.waystation.internal.mastership.MastershipProvider;
import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.settings.data.DataSettings;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.tls.TlsContexts;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.GroupName;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.wire.net.RelayKey;
import io.waystation.wire.net.RemotingClient;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RequestHandler;
import io.waystation.wire.net.TlsOptions;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

import javax.net.ssl.SSLContext;

/**
 * The services that all broker groups of a node share.
 *
 * @param clientZones resolves the zone of a client; an unknown zone has an empty name
 * @param site supplies the current configuration; see {@link HostedGroup#applySite}
 * @param relayKey verifies the client addresses that gateways report
 * @param dataSettings null if the groups keep the rules of their options
 * @param disks returns the reader of the disk that holds a directory
 * @param threads the shared thread pools; their creator closes them after the brokers
 */
public record NodeServices(
        GroupStoreProvider stores,
        RouteRegistry routes,
        ClientZones clientZones,
        ClientAccess access,
        NodeTransport transport,
        MastershipProvider controllers,
        NodeEnvironment environment,
        NodeThreads threads,
        Supplier<SiteConfiguration> site,
        RelayKey relayKey,
        @Nullable DataSettings dataSettings,
        ReaderExchange topicReaders,
        Function<Path, Supplier<DiskUsage>> disks) {
    /** Creates the services of a node without disaster recovery and without a disk limit. */
    public NodeServices(
            GroupStoreProvider stores,
            RouteRegistry routes,
            ClientZones clientZones,
            ClientAccess access,
            NodeTransport transport,
            MastershipProvider controllers,
            NodeEnvironment environment,
            NodeThreads threads) {
        this(
                stores,
                routes,
                clientZones,
                access,
                transport,
                controllers,
                environment,
                threads,
                () -> SiteConfiguration.NONE,
                new RelayKey(""),
                null,
                new ReaderExchange(transport, environment.clock()),
                _ -> () -> DiskUsage.UNLIMITED);
    }

    SiteSetup siteSetup(GroupName group) {
        return SiteSetup.of(site.get(), group);
    }

    /** Returns the options of a broker port: its TLS, and the checks of its clients. */
    RemotingOptions portOptions() {
        NodeTls tls = transport.tls();
        ClientCertificates certificates = access.certificates();
        return new RemotingOptions()
                .tls(
                        TlsOptions.dynamic(tls::isEnabled, tls::isEnforced, tls::context)
                                .requestingCertificates(() -> certificates.serverContext(tls)))
                .trustedProxies(access::isTrustedProxy)
                .peerChecks(
                        (channel, engine) -> {
                            CertificateCheck check = certificates.check(engine);
                            channel.attach(CertificateCheck.class, check);
                            return check::authenticate;
                        },
                        certificates::onChange)
                .relayKey(relayKey);
    }

    /** Returns a context that judges certificates as a strict client does; empty without TLS. */
    Optional<SSLContext> verifyingContext() {
        NodeTls tls = transport.tls();
        return tls.isEnabled()
                ? Optional.of(
                        TlsContexts.create(
                                Optional::empty, TlsContexts.strictTrustManager(tls::trusted)))
                : Optional.empty();
    }

    /** Creates a client for the broker ports of other nodes. */
    RemotingClient newClient(RequestHandler handler) {
        NodeTls tls = transport.tls();
        TlsOptions own =
                TlsOptions.dynamic(
                        tls::isEnabled,
                        tls::isEnforced,
                        () -> access.certificates().clientContext(tls));
        return new RemotingClient(
                threads.io(), handler, new RemotingOptions().tls(own).followDns(true));
    }
}
