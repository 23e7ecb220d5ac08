package io.waystation.launcher.cli.lifecycle.setup;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;
import io.waystation.internal.file.DurableFiles;
import io.waystation.launcher.cli.LocalApi;
import io.waystation.launcher.config.SettingVariables;
import io.waystation.launcher.config.SettingsFile;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.StartException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Applies the {@link InitialValues} whose variables have changed since a container's last start.
 * Idempotent.
 *
 * @param answers all answers of the set-up, by key
 */
record ChangedValues(Home home, Map<String, String> answers, Duration timeout) {
    private static final List<String> KEYS =
            List.of(
                    InitialValues.FAILURE_DETECTION,
                    InitialValues.PUBLISHED_ADDRESS,
                    InitialValues.TRUSTED_PROXIES);

    /** One request to the cluster. */
    interface Step {
        void apply(InitialValues changes) throws IOException;
    }

    /** Applies the changes. A node's first start only records the values. */
    void apply() throws IOException {
        apply(this::configure, this::trustProxies);
    }

    void apply(Step configure, Step trustProxies) throws IOException {
        Map<String, String> previous =
                Files.exists(record()) ? SettingsFile.values(record()) : answers;
        Map<String, String> changes = new TreeMap<>();
        KEYS.stream()
                .filter(key -> !value(key).equals(previous.getOrDefault(key, "")))
                .forEach(key -> changes.put(key, value(key)));
        if (!changes.isEmpty()) {
            configure.apply(new InitialValues(changes));
            if (changes.containsKey(InitialValues.TRUSTED_PROXIES)) {
                // A rollback must undo the other changes even if this one fails.
                Map<String, String> applied = new TreeMap<>(answers);
                applied.put(
                        InitialValues.TRUSTED_PROXIES,
                        previous.getOrDefault(InitialValues.TRUSTED_PROXIES, ""));
                writeRecord(applied);
                trustProxies.apply(new InitialValues(changes));
            }
            System.out.println("Applied the changed " + String.join(", ", changes.keySet()) + ".");
        }
        writeRecord(answers);
    }

    private void configure(InitialValues changes) throws IOException {
        try (ApiClient operator = LocalApi.connect(home, timeout)) {
            changes.configure(operator);
        }
    }

    private void trustProxies(InitialValues changes) throws IOException {
        String name = answers.getOrDefault(SetupAnswers.ADMIN_NAME, "admin");
        try (ApiClient administrator =
                LocalApi.connect(home, name, value(SetupAnswers.ADMIN_PASSWORD), timeout)) {
            changes.trustProxies(administrator);
        } catch (ApiException e) {
            if (!e.isUnauthorized()) {
                throw e;
            }
            // Another attempt would fail too, and could not see that an administrator has acted.
            writeRecord(answers);
            throw new StartException(
                    "%s has changed, but admin.password is no longer the password of %s. Give TRUSTED_PROXIES the same value in the console"
                            .formatted(
                                    SettingVariables.nameOf(InitialValues.TRUSTED_PROXIES), name),
                    e);
        }
    }

    private void writeRecord(Map<String, String> values) throws IOException {
        DurableFiles.replace(
                record(),
                KEYS.stream()
                        .filter(values::containsKey)
                        .map(key -> key + " = " + values.get(key) + "\n")
                        .collect(Collectors.joining()));
    }

    private Path record() {
        return home.data().resolve("node.cluster-values");
    }

    private String value(String key) {
        return answers.getOrDefault(key, "");
    }
}
