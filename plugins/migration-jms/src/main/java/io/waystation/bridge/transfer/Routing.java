package io.waystation.bridge.transfer;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.home.HomeDestinations;
import io.waystation.bridge.vendor.Advisories;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.MessageRoute;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Tells from Waystation's routes where the remote broker puts a message, on the assumption that it
 * has the same routes to the destinations that it has. All addresses are those in Waystation.
 * Thread-safe.
 */
final class Routing {
    final Routes routes;

    private final HomeDestinations home;
    private final Advisories advisories;
    private final Peers peers;

    Routing(HomeDestinations home, Advisories advisories, Peers peers) {
        this.home = home;
        routes = new Routes(home);
        this.advisories = advisories;
        this.peers = peers;
    }

    /** Returns the destinations into which the remote broker copies a message directly. */
    Set<JmsAddress> remoteCopies(JmsAddress source) {
        if (!routes.isCopied(source)) {
            return Set.of();
        }
        Set<JmsAddress> remote = remoteDestinations();
        return routes.from(source).stream()
                .filter(each -> !each.isForward())
                .flatMap(each -> Routes.targets(each, source, remote))
                .filter(remote::contains)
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
        advisories.destinations().orElseGet(this::matchedByPatterns).stream()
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
