package io.waystation.management.recovery.site;

import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SeedingProgress;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.management.recovery.site.PairingProgress.Kind;
import io.waystation.management.recovery.site.PairingProgress.Status;
import io.waystation.management.recovery.site.PairingProgress.Step;
import io.waystation.management.recovery.transfer.MirroredSections;
import io.waystation.spi.GroupName;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Derives the progress of a pairing from what both sites report now. Thread-safe; blocks. */
record PairingObserver(LocalSite local) {
    PairingProgress progress() {
        SiteLedger ledger = local.ledger();
        List<Step> steps =
                switch (ledger.state()) {
                    case UNPAIRED, WITNESS -> List.of();
                    case PAIRING -> beforeJoin(ledger);
                    case PAIRED -> afterJoin(new SiteExchange(local).exchange());
                };
        return new PairingProgress(
                ledger.state(),
                steps,
                !steps.isEmpty() && steps.stream().allMatch(step -> step.status() == Status.DONE));
    }

    private List<Step> beforeJoin(SiteLedger ledger) {
        SiteReport own = local.report(ledger);
        String mirror = ledger.otherSite();
        List<Step> steps = new ArrayList<>();
        steps.add(
                own.problems().isEmpty()
                        ? new Step(
                                Kind.JOIN,
                                mirror,
                                Status.WAITING,
                                Text.of(
                                        "PAIRING_AWAITS_MIRROR",
                                        "Enter the token at site {0}",
                                        mirror))
                        : new Step(
                                Kind.JOIN,
                                mirror,
                                Status.BLOCKED,
                                Text.join(". ", own.problems())));
        steps.add(new Step(Kind.CONNECT, mirror, Status.WAITING, Text.EMPTY));
        List<String> groups = ledger.configuration().groups();
        for (String group : groups.isEmpty() ? own.groups() : groups) {
            steps.add(new Step(Kind.CREATE_GROUP, group, Status.WAITING, Text.EMPTY));
            steps.add(new Step(Kind.MIRROR, group, Status.WAITING, Text.EMPTY));
        }
        steps.add(new Step(Kind.SETTINGS, ledger.site(), Status.WAITING, Text.EMPTY));
        ledger.change()
                .newWitness()
                .ifPresent(address ->
                        steps.add(
                                new Step(
                                        Kind.WITNESS,
                                        address,
                                        Status.WAITING,
                                        Text.of(
                                                "PAIRING_AWAITS_WITNESS",
                                                "Enter the token at the witness"))));
        return steps;
    }

    private List<Step> afterJoin(SiteExchange.View view) {
        SiteConfiguration configuration = view.ledger().configuration();
        String other = view.ledger().otherSite();
        List<Step> steps = new ArrayList<>();
        steps.add(
                new Step(
                        Kind.JOIN,
                        configuration.primary().equals(other) ? configuration.site() : other,
                        Status.DONE,
                        Text.EMPTY));
        steps.add(connection(view));
        Set<String> groups = new TreeSet<>(view.own().groups());
        view.other().ifPresent(report -> groups.addAll(report.groups()));
        groups.removeIf(group -> !configuration.links(new GroupName(group)));
        for (String group : groups) {
            Step created = creation(view, group);
            steps.add(created);
            steps.add(
                    created.status() == Status.DONE
                            ? mirroring(group)
                            : new Step(Kind.MIRROR, group, Status.WAITING, Text.EMPTY));
        }
        boolean hasSettings = MirroredSections.haveStarted(local.shared().view().stored());
        steps.add(
                new Step(
                        Kind.SETTINGS,
                        configuration.site(),
                        hasSettings ? Status.DONE : Status.RUNNING,
                        Text.EMPTY));
        witness(view).ifPresent(steps::add);
        return steps;
    }

    private Step connection(SiteExchange.View view) {
        String other = view.ledger().otherSite();
        List<Text> problems =
                Stream.concat(Stream.of(view.own()), view.other().stream())
                        .flatMap(site -> site.problems().stream())
                        .filter(problem -> problem.toString().startsWith("Node "))
                        .toList();
        if (!problems.isEmpty()) {
            return new Step(Kind.CONNECT, other, Status.BLOCKED, Text.join(". ", problems));
        }
        List<DisasterRecovery.SiteNode> nodes = local.linkNodes(other);
        List<String> silent =
                nodes.stream()
                        .filter(node -> !node.reachable())
                        .map(DisasterRecovery.SiteNode::address)
                        .toList();
        if (nodes.isEmpty() || !silent.isEmpty()) {
            return new Step(
                    Kind.CONNECT,
                    other,
                    Status.RUNNING,
                    Text.of(
                            "PAIRING_NO_RESPONSE",
                            "No response yet from {0}. Check the addresses, and the network to"
                                    + " dr.port",
                            silent.isEmpty()
                                    ? SiteOverview.named(other)
                                    : String.join(", ", silent)));
        }
        return new Step(Kind.CONNECT, other, Status.DONE, Text.EMPTY);
    }

    private Step creation(SiteExchange.View view, String group) {
        SiteReport other = view.other().orElse(null);
        if (other == null) {
            // The link can see the groups of a site whose management does not respond.
            boolean isLinked =
                    local.links().stream()
                            .anyMatch(
                                    link -> link.group().value().equals(group) && link.epoch() > 0);
            return new Step(
                    Kind.CREATE_GROUP, group, isLinked ? Status.DONE : Status.WAITING, Text.EMPTY);
        }
        boolean isHere = view.own().groups().contains(group);
        if (isHere && other.groups().contains(group)) {
            return new Step(Kind.CREATE_GROUP, group, Status.DONE, Text.EMPTY);
        }
        Text obstacle =
                isHere
                        ? SiteGaps.explain(group, other, view.own())
                        : SiteGaps.explain(group, view.own(), other);
        return new Step(
                Kind.CREATE_GROUP,
                group,
                obstacle.isEmpty() ? Status.RUNNING : Status.BLOCKED,
                obstacle);
    }

    private Step mirroring(String group) {
        return local.link().map(DisasterRecovery::lastStatus).orElse(List.of()).stream()
                .filter(link -> link.group().value().equals(group))
                .map(link -> new Step(Kind.MIRROR, group, status(link), detail(link)))
                .findFirst()
                .orElse(
                        new Step(
                                Kind.MIRROR,
                                group,
                                Status.RUNNING,
                                Text.of("PAIRING_GROUP_STARTING", "The group is starting")));
    }

    private static Status status(DisasterRecovery.LinkState link) {
        return switch (link.state()) {
            case "mirroring" -> Status.DONE;
            case "blocked" -> Status.BLOCKED;
            default -> Status.RUNNING;
        };
    }

    private static Text detail(DisasterRecovery.LinkState link) {
        SeedingProgress seeding = link.seeding();
        long doneBytes = seeding.reusedBytes() + seeding.transferredBytes();
        Text state =
                switch (link.state()) {
                    case "seeding" ->
                            Text.of(
                                    "PAIRING_SEEDING_PERCENT",
                                    "seeding, {0}% done",
                                    100 * doneBytes / Math.max(1, seeding.totalBytes()));
                    case "mirroring" -> Text.of("PAIRING_MIRRORING", "mirroring");
                    case "blocked" -> Text.of("PAIRING_BLOCKED", "blocked");
                    case "disconnected" -> Text.of("PAIRING_DISCONNECTED", "disconnected");
                    case "unlinked" -> Text.of("PAIRING_UNLINKED", "unlinked");
                    default -> Text.plain(link.state());
                };
        return link.detail().isEmpty() ? state : Text.concat(state, ": ", link.detail());
    }

    private Optional<Step> witness(SiteExchange.View view) {
        Optional<String> pending = view.ledger().change().newWitness();
        if (pending.isPresent()) {
            Optional<Text> waitingFor = new SiteExchange(local).waitingFor(view);
            return Optional.of(
                    new Step(
                            Kind.WITNESS,
                            pending.get(),
                            waitingFor.isPresent() ? Status.WAITING : Status.RUNNING,
                            waitingFor
                                    .map(who -> Text.of("WAITING_FOR", "Waiting for {0}", who))
                                    .orElse(Text.EMPTY)));
        }
        boolean responds = local.reaches(SiteConfiguration.WITNESS_SITE);
        return view.ledger()
                .configuration()
                .witness()
                .map(address ->
                        new Step(
                                Kind.WITNESS,
                                address,
                                responds ? Status.DONE : Status.BLOCKED,
                                responds
                                        ? Text.EMPTY
                                        : Text.of(
                                                "WITNESS_NO_RESPONSE",
                                                "The witness does not respond")));
    }
}
