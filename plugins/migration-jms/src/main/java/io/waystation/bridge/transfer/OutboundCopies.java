package io.waystation.bridge.transfer;

import io.waystation.bridge.config.Bridge;
import io.waystation.spi.text.Text;
import io.waystation.wire.jms.DeadLetterProperties;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import javax.jms.JMSException;

/**
 * Keeps an outbound lane from doubling the copies that routes make. The remote broker copies what a
 * bridge sends, and cannot be told not to. So Waystation's copy is dropped if its original has
 * crossed, and waits while the original may still cross (docs/design/plugins.md#routes). Not
 * thread-safe.
 */
final class OutboundCopies {
    private static final long WAIT_MS = 50;
    private static final int WAITS_BEFORE_REPORT = 100;

    private final Lane lane;
    private final Transfer transfer;
    private final Crossings crossings;

    /** The virtual topics that the remote broker was seen to copy into this lane's queue. */
    private final Set<JmsAddress> proven = new HashSet<>();

    // The current batch.
    private final Map<JmsAddress, List<JmsAddress>> sourcesByOrigin = new HashMap<>();
    private final Set<JmsAddress> drained = new HashSet<>();
    private final Set<JmsAddress> probed = new HashSet<>();
    private boolean isCopied;
    private Set<JmsAddress> assumed = Set.of();
    private List<JmsAddress> leaving = List.of();

    OutboundCopies(Lane lane) {
        this.lane = lane;
        transfer = lane.transfer;
        crossings = transfer.peers.crossings;
    }

    /** Begins a batch, whose messages have all been delivered. */
    void begin() {
        Stream.of(drained, probed, sourcesByOrigin.keySet()).forEach(Set::clear);
        isCopied = transfer.routing.routes.isCopied(lane.local);
        if (isCopied) {
            assumed = transfer.routing.certainCopies(lane.local);
            leaving =
                    transfer.peers.all().stream()
                            .filter(each -> each.moves() && !each.movesInbound())
                            .map(Bridge::localAddress)
                            .toList();
        }
    }

    /** Returns whether the remote broker has made a delivered copy itself. */
    boolean isMadeRemotely(JmsFields delivery) throws InterruptedException {
        byte[] encoded = delivery.get(JmsField.MESSAGE);
        JmsFields headers = JmsFields.decodeWithout(JmsField.BODY, ByteBuffer.wrap(encoded));
        JmsAddress sentTo = headers.get(JmsField.DESTINATION);
        boolean isOwnCopy = !sentTo.equals(lane.local);
        JmsAddress origin = isOwnCopy ? sentTo : Marks.copyOf(headers);
        String id = headers.get(JmsField.MESSAGE_ID, "");
        if (origin == null
                || id.isEmpty()
                || Marks.properties(headers).containsKey(DeadLetterProperties.ORIGIN)) {
            return false;
        }
        List<JmsAddress> sources =
                sourcesByOrigin.computeIfAbsent(
                        origin, _ -> transfer.routing.routes.before(lane.local, origin));
        // Only a copy that arrived together with its original tells when that is due to leave.
        long arrival =
                isOwnCopy && !headers.has(JmsField.DELIVERY_TIME)
                        ? delivery.get(JmsField.ARRIVAL)
                        : Long.MAX_VALUE;
        for (JmsAddress source : sources) {
            Crossings.Crossing crossing = await(source, id, priorityOf(delivery), arrival);
            if (crossing != null && isCopiedHere(source, crossing)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the crossing of an original, or null once it is certain that there is none. */
    private Crossings.@Nullable Crossing await(
            JmsAddress source, String id, int priority, long arrival) throws InterruptedException {
        for (int waits = 0; crossings.find(source, id) == null; waits++) {
            Bridge mover = transfer.peers.moving(source, Bridge.Direction.OUTBOUND).orElse(null);
            if (mover == null
                    || drained.contains(source)
                    || crossings.hasPassed(source, priority, arrival)) {
                break;
            }
            if (transfer.destinations.backlog(source, mover.clientId()).due() == 0) {
                drained.add(source);
                break;
            }
            lane.report(
                    waits < WAITS_BEFORE_REPORT
                            ? Text.EMPTY
                            : Text.of(
                                    "BRIDGE_AWAITS_ORIGINALS",
                                    "Copies wait until their originals have left {0}. Let that"
                                            + " destination move, and close its consumers",
                                    source.name()));
            transfer.pause(WAIT_MS);
        }
        return crossings.find(source, id);
    }

    private boolean isCopiedHere(JmsAddress source, Crossings.Crossing crossing) {
        if (crossing.leaving().stream().noneMatch(each -> Bridge.covers(each, lane.local))) {
            // An inbound bridge may drop the remote copy in favor of this one.
            return false;
        }
        if (crossing.assumed().contains(lane.local) || proven.contains(source)) {
            return true;
        }
        // One copy proves nothing for other routes, which may have a selector there.
        if (probed.add(source)
                && transfer.routing.routes.feeds(source, lane.local)
                && isInRemoteQueue(crossing.remoteId())) {
            proven.add(source);
        }
        return proven.contains(source);
    }

    private boolean isInRemoteQueue(String id) {
        try {
            return Remains.hasMessage(
                    transfer.remote, lane.bridge.remoteNameOf(lane.local), Marks.selectId(id));
        } catch (JMSException notBrowsable) {
            return false;
        }
    }

    /** Marks a message, so that an inbound bridge can recognize the remote broker's copies. */
    void mark(JmsFields envelope, JmsFields delivery) {
        if (isCopied) {
            Marks.route(
                    envelope,
                    transfer.peers.cluster,
                    lane.local,
                    delivery.get(JmsField.ARRIVAL),
                    leaving);
        }
    }

    /**
     * Notes a committed batch. Call it before the acknowledgement.
     *
     * @param remoteIds by the ids in Waystation
     */
    void crossed(List<JmsFields> batch, Map<String, String> remoteIds) {
        if (isCopied) {
            remoteIds.forEach((id, remoteId) ->
                    crossings.add(
                            lane.local, id, new Crossings.Crossing(remoteId, assumed, leaving)));
            batch.forEach(each ->
                    crossings.pass(lane.local, priorityOf(each), each.get(JmsField.ARRIVAL)));
        }
    }

    private static int priorityOf(JmsFields delivery) {
        Integer priority = JmsFields.peek(delivery.get(JmsField.MESSAGE), JmsField.PRIORITY);
        return priority == null ? JmsProtocol.DEFAULT_PRIORITY : priority;
    }
}
