package io.waystation.simulation.accident;

import io.waystation.internal.settings.Owner;
import io.waystation.simulation.accident.Layout.Shape;
import io.waystation.simulation.accident.Rule.Command;
import io.waystation.simulation.accident.Step.Kind;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Generates a scenario for an {@link AdministrationRun} from a seed. An episode chooses rules,
 * usually lets days pass, and performs two tasks. After each task, the node or site that it has
 * affected becomes the master.
 */
final class AdministrationGenerator {
    static final long FIRST_SEED = 200_000;

    private static final List<Layout> LAYOUTS =
            List.of(
                    new Layout(Shape.SECURED, "sync"),
                    new Layout(Shape.PAIRED, "single"),
                    new Layout(Shape.SECURED, "raft"),
                    new Layout(Shape.PAIRED, "sync"),
                    new Layout(Shape.PAIRED, "sync"));

    private final SplittableRandom random;
    private final Layout layout;
    private final List<String> nodes;
    private final List<Step> steps = new ArrayList<>();
    private String primary;
    private int lastNumber = 3;

    private AdministrationGenerator(long seed) {
        random = new SplittableRandom(seed);
        layout = LAYOUTS.get(Math.floorMod(seed, LAYOUTS.size()));
        nodes = new ArrayList<>(layout.nodes());
        primary = layout.sites().getFirst();
    }

    static Scenario generate(long seed, int episodes) {
        AdministrationGenerator generator = new AdministrationGenerator(seed);
        for (int i = 0; i < episodes; i++) {
            generator.episode();
        }
        return new Scenario(generator.layout, List.copyOf(generator.steps));
    }

    private void episode() {
        choose(pick(random.nextBoolean() ? nodes : layout.sites()), _ -> true);
        int taskAfterDays = random.nextInt(5) / 2;
        for (int i = 0; i < 2; i++) {
            if (i == taskAfterDays) {
                add(Kind.DAYS, pick(List.of(2, 4, 6, 12)));
            }
            pick(tasks()).accept(pick(nodes));
        }
    }

    private List<Consumer<String>> tasks() {
        List<Consumer<String>> tasks =
                new ArrayList<>(List.of(this::edit, this::outdateEtc, this::loseEtc));
        if (layout.hasTwoSites()) {
            tasks.addAll(List.of(_ -> rehearse(), _ -> loseSite()));
        } else {
            tasks.add(this::loseNode);
        }
        if (!layout.isStandalone()) {
            tasks.add(this::join);
        }
        return tasks;
    }

    private void edit(String node) {
        add(
                Kind.EDIT,
                node,
                values(rule ->
                        rule.command() == Command.SETTINGS_SET && rule.reach() == Owner.DATA));
        makeMaster(pick(nodes));
    }

    private void outdateEtc(String node) {
        add(Kind.COPY_ETC, node);
        choose(node, _ -> true);
        add(Kind.OLD_ETC, node);
        makeMaster(node);
    }

    private void loseEtc(String node) {
        // A cluster's secret comes from the file or from a peer.
        boolean needsFile = !layout.isStandalone() && nodesOf(Layout.siteOf(node)).size() == 1;
        String remedy = pick(List.of("file", "rejoin"));
        add(Kind.LOSE_ETC, node, needsFile ? "file" : remedy);
        makeMaster(node);
    }

    private void loseNode(String node) {
        add(Kind.KILL, node);
        choose(primary, rule -> rule.command() != Command.SETTINGS_SET);
        steps.add(random.nextInt(3) == 0 ? Step.of(Kind.START_ALL) : Step.of(Kind.REPLACE, node));
        makeMaster(node);
    }

    private void join(String peer) {
        String node = Layout.siteOf(peer) + ++lastNumber;
        nodes.add(node);
        add(Kind.JOIN, node);
        makeMaster(node);
        if (random.nextBoolean()) {
            add(Kind.DECOMMISSION, peer);
            nodes.remove(peer);
        }
    }

    private void rehearse() {
        add(
                Kind.REHEARSE,
                values(rule -> rule.command() == Command.CONSOLE || rule.reach() == Owner.DATA));
        if (random.nextBoolean()) {
            choose(primary, rule -> rule.command() != Command.DR_SET);
        }
        add(Kind.PAIR);
        makeMaster(pick(nodesOf(Layout.otherSite(primary))));
    }

    private void loseSite() {
        String lost = primary;
        primary = Layout.otherSite(lost);
        add(Kind.LOSE_SITE);
        choose(primary, rule -> rule.command() != Command.DR_SET);
        add(Kind.START_ALL);
        makeMaster(pick(nodesOf(lost)));
    }

    private void choose(String place, Predicate<Rule> among) {
        // Each node of a site has to save the settings that they share.
        add(
                Kind.CHOOSE,
                place,
                values(
                        nodes.contains(place)
                                ? among.and(rule -> rule.reach() != Owner.SITE)
                                : among));
        add(Kind.USER, Layout.siteOf(place), pick(List.of("shop", "billing")));
    }

    private void makeMaster(String node) {
        if (!node.startsWith(primary)) {
            primary = Layout.siteOf(node);
            add(Kind.SWITCH_OVER, primary);
        }
        if (nodesOf(primary).size() > 1) {
            add(Kind.HAND_OVER, node);
        }
    }

    /**
     * Returns new values for some of the rules. Each has its own random numbers, so that a new
     * setting in the catalog changes nothing else in a seed's scenario.
     */
    private String values(Predicate<Rule> among) {
        long seed = random.nextLong();
        StringJoiner values = new StringJoiner(" ");
        for (Rule rule : Rule.ALL) {
            SplittableRandom own = new SplittableRandom(seed + rule.key().hashCode());
            if (among.test(rule) && own.nextInt(100) < percentOf(rule)) {
                values.add(rule.key() + "=" + rule.values().get(own.nextInt(rule.values().size())));
            }
        }
        return values.toString();
    }

    private int percentOf(Rule rule) {
        if ((rule.command() == Command.CONFIG_SET && layout.isStandalone())
                || (rule.command() == Command.DR_SET && !layout.hasTwoSites())) {
            return 0;
        }
        if (rule.key().equals(Rule.HOURS)) {
            return 80;
        }
        return rule.reach() == Owner.DATA ? 25 : 10;
    }

    private List<String> nodesOf(String site) {
        return nodes.stream().filter(node -> node.startsWith(site)).toList();
    }

    private void add(Kind kind, Object... arguments) {
        // Parsing splits the text of several values into one argument for each.
        steps.add(Step.parse(Step.of(kind, arguments).toString()));
    }

    private <T> T pick(List<T> options) {
        return options.get(random.nextInt(options.size()));
    }
}
