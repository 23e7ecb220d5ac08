package io.waystation.migration.remote;

import io.waystation.internal.topology.ClusterTopology;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.outbound.ClientTls;
import io.waystation.migration.state.Migration;
import io.waystation.migration.state.Side;
import io.waystation.migration.state.Source;
import io.waystation.spi.GroupName;
import io.waystation.wire.Credentials;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.TlsOptions;

import org.jspecify.annotations.Nullable;

import java.util.Optional;

/** Owns this node's links to both clusters. Thread-safe. */
public final class Links implements AutoCloseable {
    private final IoThreads threads = new IoThreads("migration", 1);
    private final ClusterTopology topology;
    private final Link own;
    private @Nullable Source source;
    private @Nullable Link toSource;

    public Links(Cluster cluster, ClusterTopology topology) {
        this.topology = topology;
        own =
                new Link(
                        Side.WAYSTATION,
                        () -> Source.addresses(cluster.nameServers()),
                        threads,
                        cluster.remotingOptions());
    }

    /** Creates a link to a source that is not stored yet. The caller closes it. */
    public Link open(Source target) {
        Optional<Credentials> keys =
                target.accessKey().isEmpty()
                        ? Optional.empty()
                        : Optional.of(new Credentials(target.accessKey(), target.secretKey()));
        return new Link(
                Side.ROCKETMQ,
                target::nameServers,
                threads,
                new RemotingOptions().credentials(() -> keys).tls(tlsOf(target)));
    }

    private static TlsOptions tlsOf(Source target) {
        if (!target.tls()) {
            return TlsOptions.disabled();
        }
        return target.authorities().isBlank()
                ? TlsOptions.systemTrust()
                : TlsOptions.of(
                        ClientTls.trusting(
                                ClientTls.authorities(target.authorities()), Optional.empty()));
    }

    /** Returns the shared link to the stored source. */
    public synchronized Link to(Source stored) {
        if (toSource == null || !stored.equals(source)) {
            disconnect();
            toSource = open(stored);
            source = stored;
        }
        return toSource;
    }

    /** Throws FAILED unless one of the source's name servers responds to this node. */
    public void checkNameServers(Source stored) {
        Link.await(
                        to(stored)
                                .askNameServer(() ->
                                        RemotingCommand.request(
                                                RequestCode.GET_BROKER_CLUSTER_INFO)))
                .checked();
    }

    /** Closes the shared link to the source. */
    public synchronized void disconnect() {
        if (toSource != null) {
            toSource.close();
            toSource = null;
        }
    }

    /** Finds this cluster's masters. Throws FAILED if a broker group has none. */
    public Brokers waystation() {
        return Brokers.find(
                Side.WAYSTATION,
                own,
                topology.current().groups().keySet().stream().map(GroupName::value).toList());
    }

    /** Finds the masters of both sides. Throws FAILED if one is missing. */
    public Survey survey(Migration migration) {
        return new Survey(
                Brokers.find(Side.ROCKETMQ, to(migration.source()), migration.brokers()),
                waystation());
    }

    @Override
    public void close() {
        disconnect();
        own.close();
        threads.close();
    }
}
