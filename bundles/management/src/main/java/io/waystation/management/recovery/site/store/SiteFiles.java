package io.waystation.management.recovery.site.store;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteKeys;
import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.tls.TlsFiles;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The site configuration according to this node's settings file, as read at startup, and according
 * to its key store, which can be replaced at run time. Not thread-safe.
 */
final class SiteFiles {
    /** Stands for the link's key and trusted certificates in a set of settings. */
    static final String KEY_STORE = "dr.tls.keystore";

    /** The entries in which the files of one site's nodes may differ on purpose. */
    static final Set<String> PER_NODE =
            Set.of(
                    SiteConfiguration.NODES,
                    SiteConfiguration.WITNESS,
                    SiteConfiguration.BANDWIDTH,
                    KEY_STORE);

    private final SiteConfiguration settings;
    private final NodeTls tls;
    private final TlsFiles keyStore;
    private @Nullable Supplier<TlsFiles.Content> watched;
    private Text keyProblem = Text.EMPTY;

    SiteFiles(Map<String, ?> node, Path home, NodeTls tls) {
        this.tls = tls;
        settings = SiteConfiguration.of(node);
        keyStore =
                new TlsFiles(
                        home.resolve(String.valueOf(node.get(KEY_STORE))),
                        null,
                        home.resolve(String.valueOf(node.get("dr.tls.passwordFile"))));
    }

    /** Returns whether a configuration gives a node a part in a link. */
    static boolean isLinked(SiteConfiguration configuration) {
        return configuration.isPaired() || configuration.isWitness();
    }

    /** Reads the configuration. It has no key if it needs none or the key store is unreadable. */
    SiteConfiguration read() {
        if (watched == null && isLinked(settings)) {
            try {
                watched = tls.watch(KEY_STORE, keyStore);
                keyProblem = Text.EMPTY;
            } catch (WaystationException e) {
                keyProblem = Text.of(e);
            }
        }
        return watched == null ? settings : settings.withKeys(SiteKeys.of(watched.get()));
    }

    /** Returns why the key store could not be read, or an empty string. */
    Text keyProblem() {
        return keyProblem;
    }

    /** Returns the settings that are set, and a digest of the keys if there are any. */
    static Map<String, String> summary(SiteConfiguration configuration) {
        Map<String, String> values = new TreeMap<>(configuration.settings());
        SiteKeys keys = configuration.keys();
        if (!keys.isEmpty()) {
            byte[] pem = (keys.identityPem() + keys.trustedPem()).getBytes(StandardCharsets.UTF_8);
            values.put(KEY_STORE, UUID.nameUUIDFromBytes(pem).toString());
        }
        return values;
    }

    /** Returns the settings that differ, including {@link #KEY_STORE}. */
    static Set<String> difference(SiteConfiguration first, SiteConfiguration second) {
        return difference(summary(first), summary(second));
    }

    static Set<String> difference(Map<String, String> first, Map<String, String> second) {
        Set<String> keys = new TreeSet<>(first.keySet());
        keys.addAll(second.keySet());
        keys.removeIf(key -> first.getOrDefault(key, "").equals(second.getOrDefault(key, "")));
        return keys;
    }

    /** Returns {@code base} with the given settings taken from {@code files}. */
    static SiteConfiguration overlay(
            SiteConfiguration base, SiteConfiguration files, Set<String> keys) {
        SiteConfiguration result = base;
        for (String key : keys) {
            if (!key.equals(KEY_STORE)) {
                result = result.with(key, files.text(key));
            } else if (!files.keys().isEmpty() || !isLinked(files)) {
                result = result.withKeys(files.keys());
            }
        }
        return isLinked(base) && !isLinked(result)
                ? result.withKeys(SiteKeys.NONE).withPairingId("").withProgress(Map.of())
                : result;
    }
}
