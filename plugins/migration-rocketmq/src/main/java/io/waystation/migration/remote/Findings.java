package io.waystation.migration.remote;

import io.waystation.migration.state.Side;
import io.waystation.spi.text.Text;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Collects the result of a check for the operator, without duplicates. Thread-safe. */
public final class Findings {
    private static final int NAMES_MAX = 10;

    private final Set<Text> notes = new LinkedHashSet<>();
    private final Set<Text> obstacles = new LinkedHashSet<>();
    private final boolean isForced;

    /** Creates an empty result. With {@code isForced}, risks are notes instead of obstacles. */
    public Findings(boolean isForced) {
        this.isForced = isForced;
    }

    /** Lists some names, and counts the rest. */
    public static String brief(Collection<String> names) {
        return names.stream().limit(NAMES_MAX).collect(Collectors.joining(", "))
                + (names.size() > NAMES_MAX ? " (+" + (names.size() - NAMES_MAX) + ")" : "");
    }

    public synchronized void note(Text text) {
        notes.add(text);
    }

    /** Adds an obstacle that the operator may override. */
    public synchronized void risk(Text text) {
        (isForced ? notes : obstacles).add(text);
    }

    public synchronized void obstacle(Text text) {
        obstacles.add(text);
    }

    /**
     * Adds a risk for the clients that have not joined, and for producers that cannot be listed.
     */
    public void requireJoined(Survey survey, Map<Client, Boolean> clients) {
        List<Client> behind =
                clients.entrySet().stream()
                        .filter(each -> !each.getValue())
                        .map(Map.Entry::getKey)
                        .toList();
        if (!behind.isEmpty()) {
            risk(clientsBehind(behind));
        }
        if (survey.at(Side.ROCKETMQ).producers().isEmpty()) {
            risk(producersUnknown());
        }
    }

    public static Text clientsBehind(List<Client> clients) {
        return Text.of(
                "MIGRATION_CLIENTS_BEHIND",
                "These clients still use the old name servers, or have not reached"
                        + " Waystation's brokers yet: {0}. Change their name-server"
                        + " address, and allow a minute for their heartbeat",
                brief(clients.stream().map(Client::label).toList()));
    }

    public static Text producersUnknown() {
        return Text.of(
                "MIGRATION_PRODUCERS_UNKNOWN",
                "This version of RocketMQ cannot list its producers. Check that none"
                        + " uses the old name servers, then force the change");
    }

    /** Adds an obstacle for each broker name that both sides use. */
    public void requireDistinctNames(Survey survey) {
        survey.sharedNames().forEach(name -> obstacle(sharedName(name)));
    }

    public static Text sharedName(String name) {
        return Text.of(
                "MIGRATION_NAME_CLASH",
                "Both clusters have a broker named {0}, and clients would see only one of them."
                        + " Rename Waystation's on the Migration page, or with 'waystation migrate"
                        + " rename {0} NEW_NAME'",
                name);
    }

    public synchronized List<Text> notes() {
        return List.copyOf(notes);
    }

    public synchronized List<Text> obstacles() {
        return List.copyOf(obstacles);
    }
}
