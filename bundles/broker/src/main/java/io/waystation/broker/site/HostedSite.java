package io.waystation.broker.site;

import io.waystation.broker.replica.LogContent;
import io.waystation.internal.site.LogSource;
import io.waystation.internal.site.MirrorSeed;
import io.waystation.internal.site.SiteAuthority;
import io.waystation.internal.site.SiteGroup;
import io.waystation.internal.site.SiteStatus;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.cluster.ClusterFeatures;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Gives disaster-recovery mirroring access to one replica. It stays valid across restarts of the
 * replica's broker. Thread-safe.
 */
public final class HostedSite implements SiteGroup {
    private final Options options;
    private final ClusterFeatures features;
    private final ReplicaAccess access = new ReplicaAccess();
    private final HostedLogSource source;
    private final HostedSeed seed;

    /**
     * Describes the replica.
     *
     * @param directory the store's directory
     */
    public record Options(
            GroupName group,
            Supplier<List<NodeId>> members,
            Path directory,
            long quarantineBytesMax) {}

    /** Closes and reopens the replica's broker. */
    public interface Host {
        /**
         * Closes the broker and blocks until it is closed; fails with {@code RETRY} if it is not
         * open.
         */
        void closeBroker();

        /** Starts opening the broker, unless the group has been closed permanently. */
        void openBroker();
    }

    /**
     * Creates the instance, and loads the progress of an unfinished snapshot installation, if there
     * is one.
     */
    public HostedSite(
            Options options, GroupStoreProvider stores, ClusterFeatures features, Host host) {
        this.options = options;
        this.features = features;
        SeedDirectory directory = new SeedDirectory(options.directory());
        this.source = new HostedLogSource(access, directory);
        this.seed = new HostedSeed(options, access, directory, stores, host);
    }

    /** Returns whether the broker must stay closed until a snapshot is installed. */
    public boolean isRetired() {
        return seed.progress().phase() == MirrorSeed.Phase.RETIRED;
    }

    /** Registers a newly opened broker. Call it before a strategy is attached. */
    public void opened(OpenReplica replica) {
        replica.trimHolds().put("the mirror site", source);
        access.set(replica);
    }

    /**
     * Waits until disaster-recovery mirroring no longer uses the store. Must be called before the
     * broker is closed.
     */
    public void closing() {
        access.set(null);
    }

    @Override
    public GroupName name() {
        return options.group;
    }

    @Override
    public List<NodeId> members() {
        return options.members.get();
    }

    @Override
    public Optional<SiteStatus> status() {
        return access.find().map(replica -> replica.status(features.level().number()));
    }

    @Override
    public String externalAddress() {
        return access.find().map(OpenReplica::externalAddress).orElse("");
    }

    @Override
    public boolean requiresLease() {
        return access.find()
                .map(replica -> replica.site().fence().setup().requiresLease())
                .orElse(true);
    }

    @Override
    public Content content() {
        return access.withStore(
                replica -> new LogContent(replica.store(), replica.view()).classify());
    }

    @Override
    public LogSource source() {
        return source;
    }

    @Override
    public SiteAuthority authority() {
        return access.get().site().authority();
    }

    @Override
    public MirrorSeed seed() {
        return seed;
    }

    @Override
    public ReplicaAlarms alarms() {
        return access.find()
                .<ReplicaAlarms>map(replica -> replica.alarms().ofMaster())
                .orElse(ReplicaAlarms.NONE);
    }
}
