package io.waystation.webapp.ui;

import io.waystation.management.ManagementException;
import io.waystation.management.cluster.BrokerGroups;
import io.waystation.management.cluster.settings.GroupSettings;
import io.waystation.management.cluster.settings.NodeSettings;
import io.waystation.management.cluster.settings.SettingState;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.ConsumerGroup;
import io.waystation.management.core.connect.Topic;
import io.waystation.management.messaging.ConsumerGroups;
import io.waystation.management.messaging.Topics;
import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.management.monitoring.alert.ClusterSettings;
import io.waystation.management.recovery.site.SiteChanges;
import io.waystation.management.security.acl.ClientUser;
import io.waystation.management.security.acl.ClientUsers;
import io.waystation.management.service.Operator;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The names of all that one user may open, at one time. It holds only what the user's own list
 * requests return, so it needs no permission rules. Not thread-safe.
 */
final class SearchIndex {
    private static final int HITS_MAX = 30;

    /** How long the lists are waited for. A slower one is included once it has arrived. */
    private static final long WAIT_MS = 2_000;

    private final Texts texts = new Texts();
    private final Locale locale;
    private final List<Source> sources = new ArrayList<>();
    private final CompletableFuture<?> loaded;

    /**
     * A row of the result.
     *
     * @param detail its kind, and the key of a setting
     * @param url the page to open; empty for a note about the result
     */
    record Hit(String name, String detail, String url) {}

    private record Item(String name, String key, String url, String keywords) {
        Item(String name, String key, String url) {
            this(name, key, url, "");
        }

        boolean contains(String word) {
            return Stream.of(name, key, keywords).anyMatch(text -> lowerCase(text).contains(word));
        }

        /** Ranks an exact match first, and then a prefix. */
        int rank(String query) {
            return name.equalsIgnoreCase(query) || key.equalsIgnoreCase(query)
                    ? 0
                    : lowerCase(name).startsWith(query) ? 1 : 2;
        }
    }

    private record Source(String kind, CompletableFuture<List<Item>> items) {}

    private record Match(Source source, Item item, int rank) {
        Hit toHit() {
            return new Hit(item.name, (source.kind + " " + item.key).strip(), item.url);
        }
    }

    /** Requests all lists in the background. */
    SearchIndex(Operator operator, Menu menu, String ownNode, Locale locale) {
        this.locale = locale;
        add("search.page", () -> menu.entries().stream().flatMap(entry -> tabs(entry, operator)));
        add(
                "topics.name",
                () ->
                        named(
                                operator.feature(Topics.class).list(false).stream()
                                        .map(Topic::name),
                                Links::topic));
        add(
                "search.group",
                () ->
                        named(
                                operator.feature(ConsumerGroups.class).list().stream()
                                        .map(ConsumerGroup::name),
                                Links::consumerGroup));
        add(
                "search.jms",
                () ->
                        operator.feature(JmsManagement.class).destinations().stream()
                                .map(each ->
                                        new Item(
                                                each.name(),
                                                "",
                                                Links.jmsDestination(each.kind(), each.name()))));
        add(
                "nodes.node",
                () -> named(operator.feature(NodeSettings.class).nodes().stream(), Links::node));
        add(
                "overview.group",
                () ->
                        named(
                                operator.feature(BrokerGroups.class).list().stream()
                                        .map(BrokerGroup::name),
                                Links::brokerGroup));
        add(
                "search.clientUser",
                () ->
                        named(
                                operator.feature(ClientUsers.class).list().stream()
                                        .map(ClientUser::accessKey),
                                key -> Links.filtered("client-users", key)));
        add(
                "search.setting",
                () ->
                        operator.feature(ClusterSettings.class).read().keySet().stream()
                                .map(each ->
                                        setting(
                                                "setting." + each,
                                                each.name(),
                                                Links.filtered(Links.SETTINGS, each.name()))));
        add(
                "search.nodeSetting",
                () ->
                        options(
                                operator.feature(NodeSettings.class)
                                        .read(List.of(ownNode))
                                        .settings(),
                                Links.NODE_SETTINGS));
        add(
                "search.groupSetting",
                () -> options(operator.feature(GroupSettings.class).read(), Links.GROUP_SETTINGS));
        add(
                "search.siteSetting",
                () ->
                        operator.feature(SiteChanges.class).overview().settings().keySet().stream()
                                .map(key -> setting(key.replace("dr.", "link."), key, "sites")));
        loaded =
                CompletableFuture.allOf(
                                sources.stream()
                                        .map(Source::items)
                                        .toArray(CompletableFuture[]::new))
                        .exceptionally(_ -> null)
                        .completeOnTimeout(null, WAIT_MS, TimeUnit.MILLISECONDS);
    }

    private void add(String kindKey, Supplier<Stream<Item>> list) {
        sources.add(
                new Source(
                        text(kindKey),
                        CompletableFuture.supplyAsync(
                                () -> read(list), Thread::startVirtualThread)));
    }

    private static List<Item> read(Supplier<Stream<Item>> list) {
        try {
            return list.get().toList();
        } catch (ManagementException e) {
            if (e.reason() == ManagementException.Reason.FAILED) {
                throw e;
            }
            // The user may not see this kind, or a standalone node does not have it.
            return List.of();
        }
    }

    private Stream<Item> tabs(Menu.Entry entry, Operator operator) {
        return entry.tabs(operator).stream()
                .map(tab ->
                        new Item(
                                Stream.of(entry.titleKey(), tab.titleKey())
                                        .distinct()
                                        .map(this::text)
                                        .collect(Collectors.joining(" › ")),
                                "",
                                "./" + tab.path(),
                                keywords(tab)));
    }

    /** Returns the other words by which users look for a page; empty if it has none. */
    private String keywords(Menu.Page tab) {
        String key = "keywords." + tab.titleKey();
        return text(key).equals("!" + key) ? "" : text(key);
    }

    private static Stream<Item> named(Stream<String> names, UnaryOperator<String> url) {
        return names.map(name -> new Item(name, "", url.apply(name)));
    }

    private Stream<Item> options(List<SettingState> settings, String page) {
        return settings.stream()
                .map(each -> each.declaration().key())
                .map(key -> setting("option." + key, key, Links.filtered(page, key)));
    }

    private Item setting(String labelKey, String key, String url) {
        String label = text(labelKey);
        return new Item(label.equals("!" + labelKey) ? key : label, key, url);
    }

    /** Returns the best of what contains every word, followed by notes on what is left out. */
    List<Hit> find(String text) {
        loaded.join();
        String query = lowerCase(text.strip());
        List<String> words = List.of(query.split("\\s+"));
        List<Match> matches = new ArrayList<>();
        List<String> unavailable = new ArrayList<>();
        for (Source source : sources) {
            if (source.items.state() == Future.State.SUCCESS) {
                source.items.resultNow().stream()
                        .filter(item -> words.stream().allMatch(item::contains))
                        .forEach(item -> matches.add(new Match(source, item, item.rank(query))));
            } else {
                unavailable.add(source.kind);
            }
        }
        matches.sort(Comparator.comparingInt(Match::rank));
        List<Hit> hits =
                new ArrayList<>(matches.stream().limit(HITS_MAX).map(Match::toHit).toList());
        if (matches.isEmpty()) {
            hits.add(note("search.none"));
        } else if (matches.size() > HITS_MAX) {
            hits.add(note("search.more", matches.size() - HITS_MAX));
        }
        if (!unavailable.isEmpty()) {
            hits.add(note("search.unavailable", String.join(", ", unavailable)));
        }
        return hits;
    }

    private Hit note(String key, Object... arguments) {
        return new Hit("", text(key, arguments), "");
    }

    private String text(String key, Object... arguments) {
        return texts.getTranslation(key, locale, arguments);
    }

    private static String lowerCase(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
