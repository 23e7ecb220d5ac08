package io.waystation.drlink;

import io.waystation.drlink.lease.GroupLogIds;
import io.waystation.drlink.lease.SiteVoter;
import io.waystation.drlink.net.PacketReader;
import io.waystation.drlink.net.PacketWriter;
import io.waystation.drlink.protocol.LinkCodec;
import io.waystation.drlink.protocol.NodeReport;
import io.waystation.drlink.protocol.Operation;
import io.waystation.drlink.protocol.RemoteSettings;
import io.waystation.drlink.protocol.RemoteSnapshotLog;
import io.waystation.drlink.stream.RecordSender;
import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.LogSource;
import io.waystation.internal.site.SharedSettings;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Handles the requests that other nodes send through {@link RemoteNode}. Thread-safe; its methods
 * block.
 */
record LinkRequests(
        Supplier<LinkOptions> currentOptions,
        LinkHost host,
        SiteVoter voter,
        GroupLogIds logIds,
        Map<GroupName, GroupLink> links) {
    private static final long FETCH_WAIT_MS = 500;

    void handle(PacketReader in, PacketWriter out) {
        switch (in.constant(Operation.class)) {
            case REPORT -> LinkCodec.putReport(out, report());
            case VOTE -> out.text(voter.vote(LinkCodec.ballot(in)).name());
            case FETCH ->
                    LinkCodec.putRead(
                            out, fetch(link(in), LinkCodec.requestSize(in), LinkCodec.point(in)));
            case STREAM -> stream(link(in).context(), in, out);
            case DIGEST -> LinkCodec.putDigest(out, link(in).context().group().source().digest());
            case CREATE_SNAPSHOT -> LinkCodec.putManifest(out, link(in).snapshots().create());
            case STAGED_SNAPSHOT -> LinkCodec.putManifest(out, link(in).snapshots().staged());
            case READ_FILE ->
                    out.bytes(
                            link(in).snapshots()
                                    .read(
                                            in.number(),
                                            in.integer(),
                                            in.number(),
                                            LinkCodec.requestSize(in)));
            case SNAPSHOT_LOG ->
                    link(in).snapshots()
                            .readLog(in.number(), log -> RemoteSnapshotLog.serve(log, in, out));
            case SWITCHOVER ->
                    LinkCodec.putTransition(out, new Switchover(link(in).context()).run());
            case FAILOVER -> LinkCodec.putTransition(out, link(in).failover().run());
            case RESEED -> link(in).fetcher().reseed();
            case LINEAGE ->
                    out.bytes(
                            ByteBuffer.wrap(
                                    link(in).context().group().source().lineage().encode()));
            case ASSIGN_LOG ->
                    out.number(logIds.assign(new GroupName(in.text()), in.number(), in.flag()));
            case MANAGE -> out.text(manage(in.text()));
            case SETTINGS ->
                    RemoteSettings.serve(
                            host.settings().get().map(SharedSettings::export).orElse(List.of()),
                            in,
                            out);
        }
    }

    private String manage(String message) {
        return host.messages()
                .get()
                .orElseThrow(() ->
                        new WaystationException(
                                Category.RETRY, "Node " + options().node() + " is starting"))
                .handle(message);
    }

    private LinkOptions options() {
        return currentOptions.get();
    }

    /** The mirror may take over once this is true, so the broker must enforce the lease first. */
    private boolean hasWitness() {
        return options().witness() != null
                && links.values().stream().allMatch(link -> link.context().group().requiresLease());
    }

    private NodeReport report() {
        return new NodeReport(
                options().site(),
                options().node(),
                host.zone(),
                hasWitness(),
                links.values().stream()
                        .map(link -> link.report(host.failureDetectionMs().getAsInt()))
                        .toList(),
                voter.promises());
    }

    private static LogSource.Read fetch(GroupLink link, int bytesMax, LogPoint after) {
        return link.context().group().source().read(after, bytesMax, FETCH_WAIT_MS);
    }

    private static void stream(LinkContext context, PacketReader in, PacketWriter out) {
        context.peer().ifPresent(ReplicaView::requireSupported);
        RecordSender.serve(
                context.group(), context.mirror(), () -> context.workers().pause(0), in, out);
    }

    private GroupLink link(PacketReader in) {
        GroupName group = new GroupName(in.text());
        GroupLink link = links.get(group);
        if (link == null) {
            throw new WaystationException(
                    Category.RETRY,
                    "Node " + options().node() + " has no replica of group " + group);
        }
        return link;
    }
}
