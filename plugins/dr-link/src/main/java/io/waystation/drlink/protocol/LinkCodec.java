package io.waystation.drlink.protocol;

import static io.waystation.internal.transport.NodeTransport.DEFAULT_FAILURE_DETECTION_MS;

import io.waystation.drlink.lease.Ballot;
import io.waystation.drlink.lease.VoteStore;
import io.waystation.drlink.net.PacketReader;
import io.waystation.drlink.net.PacketWriter;
import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.LogSource;
import io.waystation.internal.site.MirrorSeed;
import io.waystation.internal.site.SeedingProgress;
import io.waystation.internal.site.SharedSettings;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.internal.site.SiteRole;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Encodes and decodes the values in link messages. Stateless and thread-safe. Each encoding method
 * is followed by its decoding method.
 */
public final class LinkCodec {
    private LinkCodec() {}

    public static void putPoint(PacketWriter out, LogPoint point) {
        out.number(point.position())
                .number(point.crc())
                .number(point.messages())
                .number(point.bytes());
    }

    public static LogPoint point(PacketReader in) {
        return new LogPoint(in.number(), in.integer(), in.number(), in.number());
    }

    public static void putBallot(PacketWriter out, Ballot ballot) {
        out.text(ballot.motion().name())
                .number(ballot.logId())
                .number(ballot.epoch())
                .number(ballot.bytes());
        if (ballot.isExtended()) {
            out.number(ballot.leaseNs()).number(ballot.synchronousFrom()).number(ballot.position());
        }
    }

    public static Ballot ballot(PacketReader in) {
        Ballot.Motion motion = in.constant(Ballot.Motion.class);
        long logId = in.number();
        int epoch = in.integer();
        long bytes = in.number();
        return in.hasMore()
                ? new Ballot(motion, logId, epoch, bytes, in.number(), in.number(), in.number())
                : new Ballot(motion, logId, epoch, bytes);
    }

    /** Decodes the number of bytes that a request asks for, and checks it against the limit. */
    public static int requestSize(PacketReader in) {
        int bytes = in.integer();
        Check.input(
                bytes > 0 && bytes <= Bandwidth.REQUEST_BYTES_MAX,
                "Illegal request size %s",
                bytes);
        return bytes;
    }

    public static void putRead(PacketWriter out, LogSource.Read read) {
        int bytes =
                read.records().stream()
                        .mapToInt(record -> Long.BYTES + record.bytes().remaining())
                        .sum();
        out.text(read.match().name())
                .reserve(Long.BYTES + bytes)
                .list(read.records(), (to, record) -> to.bytes(record.bytes()));
    }

    static LogSource.Read read(PacketReader in) {
        return new LogSource.Read(
                in.constant(LogSource.Match.class), in.list(from -> BatchRecord.of(from.bytes())));
    }

    public static void putDigest(PacketWriter out, LogSource.Digest digest) {
        out.number(digest.position())
                .number(digest.queues())
                .text(digest.offsets())
                .text(digest.state());
    }

    static LogSource.Digest digest(PacketReader in) {
        return new LogSource.Digest(in.number(), in.number(), in.text(), in.text());
    }

    public static void putManifest(PacketWriter out, SnapshotManifest manifest) {
        out.number(manifest.id())
                .list(manifest.files(), (to, file) -> to.text(file.path()).number(file.length()));
    }

    static SnapshotManifest manifest(PacketReader in) {
        return new SnapshotManifest(
                in.number(),
                in.list(from -> new SnapshotManifest.Item(from.text(), from.number())));
    }

    public static void putTransition(PacketWriter out, DisasterRecovery.Transition done) {
        out.list(
                done.digests().entrySet(),
                (to, site) -> putDigest(to.text(site.getKey()), site.getValue()));
        out.text(done.group().value())
                .text(done.primary())
                .number(done.epoch())
                .flag(done.changed())
                .number(done.position());
    }

    static DisasterRecovery.Transition transition(PacketReader in) {
        Map<String, LogSource.Digest> digests = new TreeMap<>();
        in.list(from -> Map.entry(from.text(), digest(from)))
                .forEach(site -> digests.put(site.getKey(), site.getValue()));
        return new DisasterRecovery.Transition(
                new GroupName(in.text()), in.text(), in.integer(), in.flag(), in.number(), digests);
    }

    public static void putSection(PacketWriter out, SharedSettings.Section section) {
        out.list(
                section.values().entrySet(),
                (to, value) -> to.text(value.getKey()).text(value.getValue()));
        out.text(section.name()).number(section.version());
    }

    static SharedSettings.Section section(PacketReader in) {
        Map<String, String> values = new TreeMap<>();
        in.list(from -> Map.entry(from.text(), from.text()))
                .forEach(value -> values.put(value.getKey(), value.getValue()));
        return new SharedSettings.Section(in.text(), in.number(), values);
    }

    public static void putReport(PacketWriter out, NodeReport report) {
        out.text(report.site())
                .text(report.node().value())
                .text(report.zone())
                .flag(report.hasWitness())
                .list(report.groups(), LinkCodec::putGroup);

        out.list(report.groups(), (to, group) -> to.section(fields -> putAdded(fields, group)));
        out.list(
                report.votes().entrySet(),
                (to, vote) ->
                        to.section(fields ->
                                putPromise(fields.number(vote.getKey()), vote.getValue())));
    }

    static NodeReport report(PacketReader in) {
        String site = in.text();
        NodeId node = new NodeId(in.text());
        String zone = in.text();
        boolean hasWitness = in.flag();
        List<GroupReport> groups = in.list(LinkCodec::group);
        Check.input(
                in.hasMore(),
                "Node %s of site %s runs a release before 1.2.0, and is refused. %s",
                node,
                site,
                FeatureLevel.WAYS_FORWARD);
        List<PacketReader> sections = in.list(PacketReader::section);
        Check.input(sections.size() == groups.size(), "Malformed link message");
        List<GroupReport> extended =
                IntStream.range(0, groups.size())
                        .mapToObj(i -> withAdded(groups.get(i), sections.get(i)))
                        .toList();
        Map<Long, VoteStore.Promise> votes = new TreeMap<>();
        in.list(PacketReader::section).forEach(vote -> votes.put(vote.number(), promise(vote)));
        return new NodeReport(site, node, zone, hasWitness, extended, votes);
    }

    /** Encodes the fields of a group's report that follow the list of all groups. */
    private static void putAdded(PacketWriter out, GroupReport group) {
        SiteStatus status = group.status();
        if (status != null) {
            putPoint(out, status.exposed());
            out.number(status.synchronousFrom()).number(status.heldMs());
        }
        SeedingProgress seeding = group.seeding();
        out.number(seeding.reusedBytes())
                .number(seeding.transferredBytes())
                .number(seeding.totalBytes());
        ModeReport mode = group.mode();
        out.flag(mode.isSyncConfigured())
                .text(mode.phase().name())
                .number(mode.required())
                .text(mode.reason().toString());
        // Each optional field needs those before it.
        boolean isExternal = !group.externalAddress().isEmpty();
        boolean hasCodes = isExternal || !group.problem().isPlain() || !mode.reason().isPlain();
        if (hasCodes || group.failureDetectionMs() != DEFAULT_FAILURE_DETECTION_MS) {
            out.number(group.failureDetectionMs());
        }
        if (hasCodes) {
            out.text(group.problem().codes()).text(mode.reason().codes());
        }
        if (isExternal) {
            out.text(group.externalAddress());
        }
    }

    private static GroupReport withAdded(GroupReport group, PacketReader in) {
        SiteStatus status = group.status();
        SiteStatus extended =
                status == null
                        ? null
                        : new SiteStatus(
                                status.role(),
                                status.epoch(),
                                status.committed(),
                                status.isMaster(),
                                status.obstacle(),
                                status.address(),
                                status.featureLevel(),
                                point(in),
                                in.number(),
                                in.number());
        SeedingProgress seeding = new SeedingProgress(in.number(), in.number(), in.number());
        boolean isSync = in.flag();
        ModeReport.Phase phase = in.constant(ModeReport.Phase.class);
        long required = in.number();
        String reason = in.text();
        int failureDetectionMs = in.hasMore() ? in.integer() : DEFAULT_FAILURE_DETECTION_MS;
        return new GroupReport(
                group.name(),
                group.members(),
                extended,
                group.seed(),
                group.lagMs(),
                group.leaseLeftNs(),
                in.withCodes(group.problem().toString()),
                seeding,
                new ModeReport(isSync, phase, required, in.withCodes(reason)),
                failureDetectionMs,
                in.hasMore() ? in.text() : "");
    }

    private static void putPromise(PacketWriter out, VoteStore.Promise promise) {
        out.number(promise.epoch()).flag(promise.isRevoked()).number(promise.bytesLimit());
        out.number(promise.leaseNs()).number(promise.required()).number(promise.waived());
    }

    private static VoteStore.Promise promise(PacketReader in) {
        return new VoteStore.Promise(
                in.integer(), in.flag(), in.number(), in.number(), in.number(), in.number());
    }

    private static void putGroup(PacketWriter out, GroupReport group) {
        out.text(group.name().value()).list(group.members(), (to, node) -> to.text(node.value()));
        SiteStatus status = group.status();
        out.flag(status != null);
        if (status != null) {
            putStatus(out, status);
        }
        out.text(group.seed().phase().name())
                .number(group.seed().snapshotId())
                .number(group.lagMs())
                .number(group.leaseLeftNs())
                .text(group.problem().toString());
    }

    private static GroupReport group(PacketReader in) {
        return new GroupReport(
                new GroupName(in.text()),
                in.list(from -> new NodeId(from.text())),
                in.flag() ? status(in) : null,
                new MirrorSeed.Progress(in.constant(MirrorSeed.Phase.class), in.number()),
                in.number(),
                in.number(),
                Text.plain(in.text()),
                SeedingProgress.NONE,
                ModeReport.NONE,
                DEFAULT_FAILURE_DETECTION_MS,
                "");
    }

    private static void putStatus(PacketWriter out, SiteStatus status) {
        SiteEpoch epoch = status.epoch();
        out.text(status.role().name());
        out.number(epoch.logId()).number(epoch.number()).text(epoch.primary());
        out.number(epoch.position()).number(epoch.forkPosition()).number(epoch.parentPosition());
        putPoint(out, status.committed());
        out.flag(status.isMaster())
                .text(status.obstacle())
                .text(status.address())
                .number(status.featureLevel());
    }

    private static SiteStatus status(PacketReader in) {
        return new SiteStatus(
                in.constant(SiteRole.class),
                new SiteEpoch(
                        in.number(),
                        in.integer(),
                        in.text(),
                        in.number(),
                        in.number(),
                        in.number()),
                point(in),
                in.flag(),
                in.text(),
                in.text(),
                in.integer());
    }
}
