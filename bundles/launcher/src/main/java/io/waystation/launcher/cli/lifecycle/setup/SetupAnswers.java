package io.waystation.launcher.cli.lifecycle.setup;

import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.launcher.config.SettingVariables;
import io.waystation.launcher.config.SettingsFile;
import io.waystation.launcher.home.ConfigurationException;
import io.waystation.launcherapi.PendingSetup.Protection;
import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.SettingText;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The input for an unattended setup, read from a file and the environment.
 *
 * @param values the validated, non-empty values by key
 */
record SetupAnswers(Map<String, String> values) {
    static final String ADMIN_NAME = "admin.name";
    static final String ADMIN_PASSWORD = "admin.password";
    static final String JOIN_TOKEN = "join.token";
    static final String ANONYMOUS = "access.anonymous";
    static final String TLS_MODE = "tls.mode";

    /** The name of the join token in the API, which is also read as its key. */
    static final String INVITATION = "invitation";

    /** Maps each setup key that configures the node to the name of its field in the API request. */
    private static final Map<String, String> FIELDS =
            Map.of(
                    "node.id",
                    "name",
                    "node.zone",
                    "zone",
                    "advertised.address",
                    "address",
                    "broker.strategy",
                    "strategy",
                    JOIN_TOKEN,
                    INVITATION);

    private static final List<String> KEYS =
            Stream.of(
                            FIELDS.keySet(),
                            InitialValues.KEYS,
                            List.of(ADMIN_NAME, ADMIN_PASSWORD),
                            List.of(ANONYMOUS, TLS_MODE))
                    .flatMap(Collection::stream)
                    .sorted()
                    .toList();

    /**
     * Merges the answers from the setup file ({@code written}) with those from environment
     * variables. The file takes precedence.
     *
     * @throws ConfigurationException if any answer is invalid; it lists all errors
     */
    static SetupAnswers of(SettingsFile.Content written, Map<String, String> environment) {
        List<String> problems = new ArrayList<>(written.problems());
        Map<String, SettingsFile.Entry> entries = new TreeMap<>();
        for (SettingsFile.Entry given : written.entries()) {
            SettingsFile.Entry entry =
                    given.key().equals(INVITATION)
                            ? new SettingsFile.Entry(JOIN_TOKEN, given.value(), given.source())
                            : given;
            if (!KEYS.contains(entry.key())) {
                problems.add(
                        entry.source() + ": unknown key; the keys are " + String.join(", ", KEYS));
            } else if (entries.put(entry.key(), entry) != null) {
                problems.add(entry.source() + ": " + entry.key() + " is set twice");
            }
        }
        KEYS.forEach(key -> addVariable(key, key, environment, entries));
        addVariable(INVITATION, JOIN_TOKEN, environment, entries);
        Map<String, String> values = new TreeMap<>();
        entries.forEach((key, entry) -> values.put(key, parse(entry, problems)));
        checkCombination(values.keySet(), problems);
        checkAccess(values, problems);
        if (!problems.isEmpty()) {
            throw new ConfigurationException(problems);
        }
        return new SetupAnswers(values);
    }

    private static void addVariable(
            String name,
            String key,
            Map<String, String> environment,
            Map<String, SettingsFile.Entry> entries) {
        String variable = SettingVariables.nameOf(name);
        String value = environment.get(variable);
        if (value != null) {
            entries.putIfAbsent(key, new SettingsFile.Entry(key, value, variable));
        }
    }

    private static String parse(SettingsFile.Entry entry, List<String> problems) {
        String subject = entry.source() + ": " + entry.key();
        String text =
                Set.of(ADMIN_PASSWORD, InitialValues.SECRET_KEY, InitialValues.PASSPHRASE)
                                .contains(entry.key())
                        ? entry.value()
                        : SettingText.bare(entry.value());
        Setting setting = SettingsCatalog.find(entry.key()).orElse(null);
        if (text.isEmpty()) {
            problems.add(subject + " is empty");
        } else if (entry.key().equals(InitialValues.PASSPHRASE)
                && !text.strip().matches(".{16,500}")) {
            problems.add(subject + " must have 16 to 500 characters");
        } else if (entry.key().equals(ChosenProtocols.KEY)
                && !ChosenProtocols.OFFERED.containsAll(ChosenProtocols.of(text).names())) {
            problems.add(
                    subject + " must list some of " + String.join(", ", ChosenProtocols.OFFERED));
        } else if (setting != null) {
            try {
                return setting.parse(text).toString();
            } catch (IllegalArgumentException e) {
                problems.add(subject + " must be " + setting.type().range());
            }
        }
        return text;
    }

    private static void checkCombination(Set<String> keys, List<String> problems) {
        if (keys.isEmpty() && problems.isEmpty()) {
            problems.add(
                    "Nothing to set up: give --file or environment variables; see 'waystation help"
                            + " setup'");
        }
        if (!keys.contains(ADMIN_PASSWORD)) {
            Stream.concat(Stream.of(ADMIN_NAME), InitialValues.KEYS.stream())
                    .filter(keys::contains)
                    .forEach(key -> problems.add(key + " requires admin.password"));
        }
        if (keys.contains(InitialValues.ACCESS_KEY) != keys.contains(InitialValues.SECRET_KEY)) {
            problems.add("client.accessKey and client.secretKey require each other");
        }
        if (keys.contains(JOIN_TOKEN)
                && (keys.contains(ADMIN_PASSWORD) || keys.contains("broker.strategy"))) {
            problems.add(
                    "A joining node gets its accounts and strategy from the cluster: omit"
                            + " admin.password and broker.strategy");
        }
    }

    private static void checkAccess(Map<String, String> values, List<String> problems) {
        if (values.containsKey(JOIN_TOKEN)
                && (values.containsKey(ANONYMOUS) || values.containsKey(TLS_MODE))) {
            problems.add(
                    "A joining node adopts its cluster's choice: omit access.anonymous and"
                            + " tls.mode");
        }
        if (Boolean.parseBoolean(values.get(ANONYMOUS))
                && values.containsKey(InitialValues.ACCESS_KEY)) {
            problems.add("access.anonymous and client.accessKey exclude each other");
        }
    }

    /**
     * Returns what these answers protect a node with.
     *
     * @param isClusterNode whether the node has already founded or joined its cluster
     */
    Protection protection(boolean usesTls, boolean isClusterNode) {
        if (values.containsKey(InitialValues.ACCESS_KEY)) {
            return Protection.ACCESS_CONTROL;
        }
        boolean hasWork = values.containsKey(ADMIN_PASSWORD) || !isClusterNode;
        return hasWork && (usesTls || values.containsKey(JOIN_TOKEN))
                ? Protection.OTHER
                : Protection.NONE;
    }

    /** Returns the body of {@code POST /node-setup}. */
    Map<String, String> nodeRequest() {
        Map<String, String> request = new TreeMap<>();
        FIELDS.forEach((key, field) ->
                Optional.ofNullable(values.get(key)).ifPresent(value -> request.put(field, value)));
        return request;
    }

    /** Lists only the keys, because some of the values are secrets. */
    @Override
    public String toString() {
        return "SetupAnswers" + values.keySet();
    }
}
