package io.waystation.webapp.ui.picture;

import io.waystation.management.cluster.Node;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.Replica;
import io.waystation.management.recovery.site.Sites;
import io.waystation.webapp.ui.Status;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What a {@link ReplicationPicture} shows. Immutable. */
public final class Diagram {
    private static final String WITNESS = "witness";

    private final List<Site> sites;
    private final List<Machine> witnesses;
    private final List<Sites.Link> links;

    /**
     * A site, or an unpaired cluster.
     *
     * @param name empty for an unpaired cluster
     * @param isLocal whether this console runs at the site
     * @param machines sorted by zone
     * @param groups empty if only the masters of the site are known
     */
    record Site(String name, boolean isLocal, List<Machine> machines, List<BrokerGroup> groups) {
        Site {
            machines = machines.stream().sorted(Comparator.comparing(Machine::zone)).toList();
        }

        Optional<BrokerGroup> group(String group) {
            return groups.stream().filter(each -> each.name().equals(group)).findFirst();
        }

        boolean isReachable() {
            return machines.stream().anyMatch(machine -> machine.state() == Node.State.UP);
        }
    }

    /** A node. {@code name} is its address if it has never responded. */
    record Machine(
            String name, String zone, Node.State state, boolean drained, List<String> mastered) {
        static Machine of(Node node) {
            return new Machine(
                    node.id(), node.zone(), node.state(), node.drained(), node.mastered());
        }

        /**
         * The masters of an unreachable node are omitted, because they are only its last report.
         */
        static Machine of(Sites.SiteNode node) {
            return new Machine(
                    node.node().isEmpty() ? node.address() : node.node(),
                    node.zone(),
                    node.reachable() ? Node.State.UP : Node.State.SILENT,
                    false,
                    node.reachable() ? node.masterOf() : List.of());
        }
    }

    private Diagram(List<Site> sites, List<Machine> witnesses, List<Sites.Link> links) {
        this.sites = List.copyOf(sites);
        this.witnesses = witnesses;
        this.links = List.copyOf(links);
    }

    /** Returns the diagram of this cluster alone, with all its replicas. */
    public static Diagram ofCluster(List<Node> nodes, List<BrokerGroup> groups) {
        return new Diagram(
                List.of(new Site("", true, nodes.stream().map(Machine::of).toList(), groups)),
                List.of(),
                List.of());
    }

    /**
     * Returns the diagram of both sites, with their masters. It needs no working controller. The
     * sites are sorted by name, so that both consoles draw the same picture.
     */
    public static Diagram ofSites(
            String localSite, List<Sites.SiteNode> nodes, List<Sites.Link> links) {
        return new Diagram(
                nodes.stream()
                        .map(Sites.SiteNode::site)
                        .filter(site -> !site.equals(WITNESS))
                        .distinct()
                        .sorted()
                        .map(site ->
                                new Site(
                                        site,
                                        site.equals(localSite),
                                        machines(site, nodes),
                                        List.of()))
                        .toList(),
                machines(WITNESS, nodes),
                links);
    }

    private static List<Machine> machines(String site, List<Sites.SiteNode> nodes) {
        return nodes.stream().filter(node -> node.site().equals(site)).map(Machine::of).toList();
    }

    /**
     * Returns this diagram with all replicas of the local site, which is the only one if unpaired.
     */
    public Diagram withCluster(List<Node> nodes, List<BrokerGroup> groups) {
        if (sites.stream().noneMatch(Site::isLocal)) {
            return ofCluster(nodes, groups);
        }
        List<Site> detailed = new ArrayList<>(sites);
        detailed.replaceAll(site ->
                site.isLocal
                        ? new Site(
                                site.name, true, nodes.stream().map(Machine::of).toList(), groups)
                        : site);
        return new Diagram(detailed, witnesses, links);
    }

    List<Site> sites() {
        return sites;
    }

    List<Machine> witnesses() {
        return witnesses;
    }

    List<Sites.Link> links() {
        return links;
    }

    /** Returns the names of all broker groups, sorted. */
    List<String> groups() {
        return Stream.concat(
                        sites.stream().flatMap(site -> site.groups.stream()).map(BrokerGroup::name),
                        links.stream().map(Sites.Link::group))
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the groups whose primary is the site. */
    List<String> primaryOf(Site site) {
        return links.stream()
                .filter(link -> link.primary().equals(site.name))
                .map(Sites.Link::group)
                .toList();
    }

    /** Returns the replica that reports itself as master, preferring the controller's choice. */
    static Optional<Replica> master(BrokerGroup group) {
        return group.replicas().stream()
                .filter(replica -> replica.state() == Replica.State.MASTER)
                .max(Comparator.comparing(replica -> replica.node().equals(group.master())));
    }

    /** Returns the colour of the line from the master to a replica. */
    static Status flowTo(Replica replica) {
        return switch (replica.state()) {
            case SLAVE ->
                    !replica.inSync()
                            ? Status.WARNING
                            : replica.lagBytes() < 0 ? Status.NEUTRAL : Status.OK;
            case MASTER, LEARNER, IDLE -> Status.WARNING;
            case STOPPING, STOPPED -> Status.NEUTRAL;
            case SILENT -> Status.ERROR;
        };
    }
}
