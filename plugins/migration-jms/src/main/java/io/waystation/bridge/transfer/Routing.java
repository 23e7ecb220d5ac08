package io.waystation.bridge.transfer;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.home.HomeDestinations;
import io.waystation.bridge.vendor.Advisories;
import io.waystation.bridge.vendor.Classic;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.MessageRoute;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Tells from Waystation's routes where the remote broker puts a message. A route's name declares
 * that the remote broker has it too. All addresses are those in Waystation. Thread-safe.
 */
final class Routing {
    final Routes routes;

    private final HomeDestinations home;
    private final Advisories advisories;
    private final Peers peers;
    private final String broker;
    private final boolean isClassic;

    Routing(
            HomeDestinations home,
            Advisories advisories,
            Peers peers,
            String broker,
            boolean isClassic) {
        this.home = home;
        routes = new Routes(home);
        this.advisories = advisories;
        this.peers = peers;
        this.broker = broker;
        this.isClassic = isClassic;
    }

    /** Returns the destinations into which the remote broker has copied a message directly. */
    Set<JmsAddress> remoteCopies(JmsAddress source) {
        if (!routes.isCopied(source)) {
            return Set.of();
        }
        Set<JmsAddress> remote = remoteDestinations();
        if (advisories.destinations().isEmpty()) {
            remote.addAll(matchedByPatterns());
        }
        Set<JmsAddress> own = ownTargets(Set.of(source));
        return routes.from(source).stream()
                .filter(each -> !each.isForward() && (isDeclared(each) || isDefault(each)))
                .flatMap(each -> Routes.targets(each, source, remote))
                .filter(each -> remote.contains(each) && !own.contains(each))
                .collect(Collectors.toSet());
    }

    /** Returns the destinations into which the remote broker is certain to copy a message. */
    Set<JmsAddress> certainCopies(JmsAddress source) {
        Set<JmsAddress> reached =
                remoteReach(
                        source,
                        each -> isDeclared(each) && !each.name().contains(Classic.SELECTOR_AWARE));
        ownTargets(reached).forEach(each -> reached.removeAll(remoteReach(each, _ -> true)));
        return reached;
    }

    private boolean isDeclared(MessageRoute route) {
        return route.name().startsWith(broker + ".") || (isClassic && isImported(route));
    }

    /** An import saves Classic's default virtual topics too, if that broker has them. */
    private boolean isDefault(MessageRoute route) {
        return isClassic
                && route.equals(MessageRoute.BUILT_IN)
                && routes.all().stream().noneMatch(Routing::isImported);
    }

    private static boolean isImported(MessageRoute route) {
        return route.name().startsWith(Classic.ROUTE_PREFIX);
    }

    /** Returns the named targets of the routes that only Waystation has. */
    private Set<JmsAddress> ownTargets(Set<JmsAddress> sources) {
        return sources.stream()
                .flatMap(source ->
                        routes.from(source).stream()
                                .filter(each -> !isDeclared(each))
                                .flatMap(each -> Routes.targets(each, source, Set.of())))
                .collect(Collectors.toSet());
    }

    /** Returns a destination, and all of the remote broker's to which some routes lead from it. */
    Set<JmsAddress> remoteReach(JmsAddress source, Predicate<MessageRoute> follows) {
        return routes.reach(
                source, follows, routes.from(source).isEmpty() ? Set.of() : remoteDestinations());
    }

    /** Returns those that the remote broker lists, and those that a bridge names. */
    private Set<JmsAddress> remoteDestinations() {
        Set<JmsAddress> all = new HashSet<>();
        advisories.destinations().orElse(Set.of()).stream()
                .map(peers::localOf)
                .filter(Objects::nonNull)
                .forEach(all::add);
        peers.all().stream()
                .filter(each -> !each.hasPattern())
                .forEach(each -> all.add(each.localAddress()));
        return all;
    }

    /** Stands in for an unknown list, because a pattern's bridge may bring those copies later. */
    private Set<JmsAddress> matchedByPatterns() {
        List<Bridge> inbound =
                peers.all().stream()
                        .filter(each -> each.hasPattern() && each.movesInbound())
                        .toList();
        return inbound.isEmpty()
                ? Set.of()
                : home.backlogs().keySet().stream()
                        .filter(queue -> inbound.stream().anyMatch(each -> each.covers(queue)))
                        .collect(Collectors.toSet());
    }
}
