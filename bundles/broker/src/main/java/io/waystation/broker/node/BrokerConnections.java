package io.waystation.broker.node;

import io.waystation.broker.remoting.session.ClientProfile;
import io.waystation.internal.access.OpenConnection;
import io.waystation.internal.access.OpenConnections;
import io.waystation.internal.certificate.CertificateCheck;
import io.waystation.internal.certificate.PresentedCertificate;
import io.waystation.internal.route.ClientZones;
import io.waystation.wire.net.AcceptedConnection;
import io.waystation.wire.net.ConnectionMeter;

import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The remoting and JMS connections of a node's brokers. It omits probes, and those that gateways
 * relay, which list their clients themselves. Thread-safe.
 */
record BrokerConnections(Supplier<? extends Collection<HostedGroup>> groups, ClientZones zones)
        implements OpenConnections {

    @Override
    public List<OpenConnection> list() {
        long nowNs = System.nanoTime();
        return groups.get().stream()
                .flatMap(group -> clients(group).map(each -> describe(group, each, nowNs)))
                .toList();
    }

    private static Stream<AcceptedConnection> clients(HostedGroup group) {
        return group.connections()
                .filter(each -> each.isOpen() && !each.isRelayed() && !ClientProfile.isProbe(each));
    }

    private OpenConnection describe(HostedGroup group, AcceptedConnection connection, long nowNs) {
        ClientProfile client = ClientProfile.of(connection);
        ConnectionMeter meter = connection.meter();
        CertificateCheck certificate = connection.attribute(CertificateCheck.class);
        InetSocketAddress address = connection.remoteAddress();
        return new OpenConnection(
                meter.id(),
                client.protocol(),
                client.version(),
                client.clientId(),
                client.user(),
                address.getAddress().getHostAddress() + ":" + address.getPort(),
                zones.of(client.declaredZone(), address.getAddress()),
                connection.usesTls(),
                group.options().group().value(),
                client.groups(),
                meter.openedAtMs(),
                meter.requestsPerSecond(nowNs),
                meter.bytesInPerSecond(nowNs),
                meter.bytesOutPerSecond(nowNs),
                certificate == null ? PresentedCertificate.UNKNOWN : certificate.presented());
    }

    @Override
    public boolean disconnect(String id) {
        Optional<AcceptedConnection> found =
                groups.get().stream()
                        .flatMap(BrokerConnections::clients)
                        .filter(each -> each.meter().id().equals(id))
                        .findAny();
        found.ifPresent(AcceptedConnection::close);
        return found.isPresent();
    }
}
