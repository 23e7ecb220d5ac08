package io.waystation.controller.protocol;

import io.waystation.controller.ChangeTopology;
import io.waystation.controller.TopologyChange;
import io.waystation.internal.cluster.FormatVersion;
import io.waystation.internal.topology.GroupDefinition;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.internal.topology.Topology;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Encodes and decodes the topology and its changes, with the fields in the order of the records'
 * components. Stateless.
 */
public final class TopologyCodec {
    private static final int VERSION = 1;

    private static final int REGISTER_NODE = 1;
    private static final int RESTORE = 2;
    private static final int CREATE_GROUP = 3;
    private static final int MOVE_PORT = 4;
    private static final int SET_DRAINING = 5;
    private static final int DELETE_GROUP = 6;
    private static final int DECOMMISSION = 7;
    private static final int CANCEL_DECOMMISSION = 8;
    private static final int CONTINUE_DECOMMISSION = 9;

    private TopologyCodec() {}

    public static ByteBuffer encode(Topology topology) {
        return write(new Encoder(), topology).finish();
    }

    /**
     * Decodes a stored topology.
     *
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if it is malformed or was
     *     written in the format of a newer release
     */
    public static Topology decode(ByteBuffer bytes) {
        return Decoder.decodeFully(bytes, TopologyCodec::topology);
    }

    /** Appends the topology to a snapshot or message. Nothing is written for an empty topology. */
    static void writeTrailer(Encoder out, Topology topology) {
        if (!topology.isEmpty()) {
            write(out, topology);
        }
    }

    static Topology trailer(Decoder in) {
        return in.hasRemaining() ? topology(in) : Topology.EMPTY;
    }

    private static Encoder write(Encoder out, Topology topology) {
        return out.tag(VERSION)
                .number(topology.revision())
                .text(topology.clusterId())
                .each(topology.nodes().values(), TopologyCodec::write)
                .each(topology.leavingNodes(), Encoder::node)
                .each(topology.removedNodes(), Encoder::node)
                .each(topology.groups().values(), TopologyCodec::write)
                .each(topology.deletedGroups(), Encoder::group)
                .nullable(topology.jmsHome(), Encoder::group);
    }

    private static Topology topology(Decoder in) {
        FormatVersion.check("The cluster topology", in.tag(), VERSION);
        return new Topology(
                in.number(),
                in.text(),
                index(in.each(TopologyCodec::node), NodeInfo::id),
                Set.copyOf(in.each(Decoder::node)),
                Set.copyOf(in.each(Decoder::node)),
                index(in.each(TopologyCodec::group), GroupDefinition::name),
                Set.copyOf(in.each(Decoder::group)),
                in.nullable(Decoder::group));
    }

    private static Encoder write(Encoder out, NodeInfo node) {
        NodeInfo.Endpoints endpoints = node.endpoints();
        return out.node(node.id())
                .text(node.zone())
                .each(node.roles(), Encoder::text)
                .text(node.version())
                .text(endpoints.host())
                .text(endpoints.transport())
                .text(endpoints.nameServer())
                .text(endpoints.routeExchange())
                .each(
                        node.ports().entrySet(),
                        (each, port) -> each.text(port.getKey()).number(port.getValue()));
    }

    private static NodeInfo node(Decoder in) {
        return new NodeInfo(
                in.node(),
                in.text(),
                in.each(Decoder::text),
                in.text(),
                new NodeInfo.Endpoints(in.text(), in.text(), in.text(), in.text()),
                map(in, Decoder::text, each -> (int) each.number()));
    }

    private static Encoder write(Encoder out, GroupDefinition group) {
        return out.group(group.name())
                .each(group.members(), Encoder::node)
                .text(group.initialStrategy())
                .number(group.portOffset())
                .text(group.origin().name())
                .flag(group.isDraining());
    }

    private static GroupDefinition group(Decoder in) {
        return new GroupDefinition(
                in.group(),
                in.each(Decoder::node),
                in.text(),
                (int) in.number(),
                origin(in.text()),
                in.flag());
    }

    private static GroupDefinition.Origin origin(String name) {
        try {
            return GroupDefinition.Origin.valueOf(name);
        } catch (IllegalArgumentException e) {
            throw new WaystationException(
                    Category.ERROR, "A broker group has an unknown origin", e);
        }
    }

    static void write(Encoder out, ChangeTopology command) {
        out.number(command.expectedRevision()).text(command.author()).number(command.timeMs());
        switch (command.change()) {
            case TopologyChange.RegisterNode register ->
                    write(out.tag(REGISTER_NODE).text(register.clusterId()), register.node())
                            .each(register.seeds(), TopologyCodec::write);
            case TopologyChange.Restore restore -> write(out.tag(RESTORE), restore.copy());
            case TopologyChange.CreateGroup create ->
                    write(out.tag(CREATE_GROUP), create.group()).texts(create.options());
            case TopologyChange.MovePort move ->
                    out.tag(MOVE_PORT).group(move.group()).number(move.portOffset());
            case TopologyChange.SetDraining drain ->
                    out.tag(SET_DRAINING).group(drain.group()).flag(drain.isDraining());
            case TopologyChange.DeleteGroup delete -> out.tag(DELETE_GROUP).group(delete.group());
            case TopologyChange.Decommission start ->
                    out.tag(DECOMMISSION)
                            .node(start.node())
                            .each(
                                    start.replacements().entrySet(),
                                    (each, entry) ->
                                            each.group(entry.getKey()).node(entry.getValue()))
                            .nullableNode(start.voter());
            case TopologyChange.CancelDecommission cancel ->
                    out.tag(CANCEL_DECOMMISSION).node(cancel.node());
            case TopologyChange.ContinueDecommission _ -> out.tag(CONTINUE_DECOMMISSION);
        }
    }

    static ChangeTopology command(Decoder in) {
        return new ChangeTopology(in.number(), in.text(), in.number(), change(in));
    }

    private static TopologyChange change(Decoder in) {
        int kind = in.tag();
        return switch (kind) {
            case REGISTER_NODE ->
                    new TopologyChange.RegisterNode(
                            in.text(), node(in), in.each(TopologyCodec::group));
            case RESTORE -> new TopologyChange.Restore(topology(in));
            case CREATE_GROUP -> new TopologyChange.CreateGroup(group(in), in.texts());
            case MOVE_PORT -> new TopologyChange.MovePort(in.group(), (int) in.number());
            case SET_DRAINING -> new TopologyChange.SetDraining(in.group(), in.flag());
            case DELETE_GROUP -> new TopologyChange.DeleteGroup(in.group());
            case DECOMMISSION ->
                    new TopologyChange.Decommission(
                            in.node(), map(in, Decoder::group, Decoder::node), in.nullableNode());
            case CANCEL_DECOMMISSION -> new TopologyChange.CancelDecommission(in.node());
            case CONTINUE_DECOMMISSION -> new TopologyChange.ContinueDecommission();
            default -> throw Decoder.unknown("topology change", kind);
        };
    }

    private static <K, V> Map<K, V> map(
            Decoder in, Function<Decoder, K> key, Function<Decoder, V> value) {
        Map<K, V> map = new HashMap<>();
        in.each(each -> map.put(key.apply(each), value.apply(each)));
        return map;
    }

    private static <K, V> Map<K, V> index(List<V> values, Function<V, K> key) {
        Map<K, V> map = new HashMap<>();
        values.forEach(value -> map.put(key.apply(value), value));
        return map;
    }
}
