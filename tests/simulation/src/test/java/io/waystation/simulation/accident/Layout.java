package io.waystation.simulation.accident;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The topology of the installation under test, which has one broker group.
 *
 * @param strategy the replication strategy; {@code single} uses one standalone node per site, and
 *     the others use a cluster
 */
record Layout(Shape shape, String strategy) {
    static final String WITNESS = "w";

    enum Shape {
        /** A cluster whose settings name all its nodes. */
        CLUSTER,
        /**
         * A cluster that started with one node. The other nodes joined later, and then {@code
         * cluster repair} was run.
         */
        GROWN,
        SITES,
        WITNESS,
        /** A {@link #CLUSTER} with TLS and access control, for an {@link AdministrationRun}. */
        SECURED,
        /** Like {@link #SECURED}, but two sites of one node each that were paired with a token. */
        PAIRED
    }

    static Layout parse(String text) {
        String[] words = text.strip().split(" +", 2);
        return new Layout(Shape.valueOf(words[0]), words[1]);
    }

    boolean hasTwoSites() {
        return shape == Shape.SITES || shape == Shape.WITNESS || shape == Shape.PAIRED;
    }

    boolean isAdministered() {
        return shape == Shape.SECURED || shape == Shape.PAIRED;
    }

    boolean isStandalone() {
        return strategy.equals("single");
    }

    List<String> sites() {
        return hasTwoSites() ? List.of("a", "b") : List.of("n");
    }

    List<String> nodes(String site) {
        return IntStream.rangeClosed(1, isStandalone() || shape == Shape.PAIRED ? 1 : 3)
                .mapToObj(i -> site + i)
                .toList();
    }

    List<String> brokers() {
        return sites().stream().flatMap(site -> nodes(site).stream()).toList();
    }

    List<String> nodes() {
        return shape == Shape.WITNESS
                ? Stream.concat(brokers().stream(), Stream.of(WITNESS)).toList()
                : brokers();
    }

    static String siteOf(String node) {
        return node.substring(0, 1);
    }

    static String otherSite(String site) {
        return site.equals("a") ? "b" : "a";
    }

    @Override
    public String toString() {
        return shape + " " + strategy;
    }
}
