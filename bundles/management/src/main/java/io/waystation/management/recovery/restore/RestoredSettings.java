package io.waystation.management.recovery.restore;

import io.waystation.controller.Configuration;
import io.waystation.controller.DocumentType;
import io.waystation.controller.options.ConfigurationCatalogue;
import io.waystation.internal.store.BackupSettings;
import io.waystation.internal.tls.TlsAdmin;
import io.waystation.internal.tls.TlsPolicy;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.management.cluster.plugin.rollout.OptionalPlugin;
import io.waystation.management.cluster.settings.GroupDefaults;
import io.waystation.management.core.auth.RestoredAccess;
import io.waystation.management.core.state.SecretEntries;
import io.waystation.management.core.state.SecretFeature;
import io.waystation.management.recovery.transfer.BridgeSection;
import io.waystation.management.recovery.transfer.ClusterState;
import io.waystation.management.recovery.transfer.NodeFiles;
import io.waystation.management.recovery.transfer.ServiceCredentials;
import io.waystation.management.recovery.transfer.SettingsBackup;
import io.waystation.management.security.acl.NodeAccess;
import io.waystation.management.security.certificate.CertificateMode;
import io.waystation.management.security.certificate.StoredCertificates;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides which of a backup's accounts, certificates and options a restore applies, and describes
 * the result for the preview. Not thread-safe.
 */
final class RestoredSettings {
    private static final String ACCOUNT = "account.";
    private static final String SIGN_IN = "sign-in.";
    private static final String PROXY = "outbound.proxy.";
    private static final String SCHEDULE = "backups.schedule.";

    private final BackupSettings saved;
    private final ClusterState former;
    private final boolean keepsAccounts;
    private final List<Text> notes;

    /**
     * Creates the rules.
     *
     * @param keepsAccounts whether the current accounts, client users and certificates stay
     * @param notes receives the sentences for the preview
     */
    RestoredSettings(
            BackupSettings saved, ClusterState former, boolean keepsAccounts, List<Text> notes) {
        this.saved = saved;
        this.former = former;
        this.keepsAccounts = keepsAccounts || saved.values().isEmpty();
        this.notes = notes;
    }

    /** Returns the key-values to import, given the current ones. */
    Map<String, String> values(Map<String, String> documents) {
        Map<String, String> current = SettingsBackup.inBackupForm(documents);
        Map<String, String> values =
                keepsAccounts
                        ? new TreeMap<>(current)
                        : ServiceCredentials.complete(saved.values(), current);
        List<String> stricter = RestoredAccess.stricter(values, current);
        values = new TreeMap<>(RestoredAccess.after(values, current));
        if (!stricter.isEmpty()) {
            notes.add(
                    Text.of(
                            "RESTORE_SECURITY_KEPT",
                            "A restore lowers no security setting, so these stay although the"
                                    + " backup lacks them: {0}",
                            String.join(", ", stricter)));
        }
        return complete(values, current);
    }

    private Map<String, String> complete(Map<String, String> values, Map<String, String> current) {
        if (keepsAccounts) {
            values.put(BackupSettings.KEEP_ACCOUNTS, "true");
            notes.add(
                    Text.of(
                            "RESTORE_ACCOUNTS_KEPT",
                            "The current accounts, API tokens, client users and console settings"
                                    + " stay"));
        } else if (select(values, ACCOUNT).isEmpty()) {
            values.putAll(select(current, ACCOUNT));
            values.putAll(select(current, "token."));
            values.putAll(select(current, DocumentType.LIMITED_PREFIX));
            values.putAll(select(current, SIGN_IN));
            notes.add(
                    Text.of(
                            "RESTORE_NO_ACCOUNTS",
                            "The backup has no accounts, so the current ones stay. Its client users"
                                    + " and console settings apply"));
        } else {
            notes.add(
                    Text.of(
                            "RESTORE_ACCOUNTS_REPLACED",
                            "The backup's accounts ({0}), API tokens, client users and console"
                                + " settings replace the current ones. Sign in with a password from"
                                + " that time",
                            String.join(", ", accounts(values))));
        }
        noteSignIn(current, values);
        noteOmittedServices();
        if (!keepsAccounts && values.containsKey(SecretEntries.OMITTED)) {
            notes.add(
                    Text.of(
                            "RESTORE_SECRETS_KEPT",
                            "The backup was taken without the key of the stored secrets, so the"
                                + " current client users and stored passwords stay. If access"
                                + " control is on and there are no client users, all clients are"
                                + " refused until you create them"));
        }
        if (NodeAccess.isOn(values)) {
            notes.add(Text.of("RESTORE_ACCESS_CONTROL_ON", "Access control is on afterwards"));
        }
        CertificateMode certificates = StoredCertificates.mode(values);
        if (certificates != StoredCertificates.mode(current)) {
            notes.add(
                    Text.of(
                            "RESTORE_CERTIFICATE_MODE",
                            "The mode of client certificates becomes {0}",
                            certificates.label()));
        }
        // The history describes backups of the replaced data. Without it, the next is due at once.
        values.put(SettingsBackup.REMOVED + "backups.state.", "");
        if (installIfAbsent(PROXY, current, values)) {
            notes.add(Text.of("RESTORE_PROXY", "The backup's outbound proxy applies afterwards"));
        }
        if (installIfAbsent(SCHEDULE, current, values)) {
            notes.add(
                    Text.of(
                            "RESTORE_SCHEDULE",
                            "The backup's schedule and target apply afterwards"));
        }
        // The restored controller starts empty, which would uninstall the optional plugins.
        select(current, DocumentType.OPTIONAL_PLUGIN.key())
                .forEach((key, value) -> {
                    if (value.equals(OptionalPlugin.INSTALLED)) {
                        values.put(SettingsBackup.INSTALLED + key, value);
                    }
                });
        // They do not depend on whose accounts apply.
        values.putAll(select(saved.values(), DocumentType.BRIDGES.key()));
        if (BridgeSection.hasBridges(saved.values())) {
            notes.add(
                    Text.of(
                            "RESTORE_BRIDGES_STOPPED",
                            "The backup's JMS bridges are added, and stay stopped until an"
                                    + " administrator starts them. Bridges that this cluster has"
                                    + " already continue"));
        }
        if (!former.site().isEmpty()) {
            notes.add(
                    Text.of(
                            "RESTORE_LINK_DROPPED",
                            "A link to another site is not restored: every group accepts messages"
                                    + " here. If that site still runs, stop its clients or pair the"
                                    + " sites again"));
        }
        return values;
    }

    /** Returns the sorted names of all accounts, including those with only limited roles. */
    private static Set<String> accounts(Map<String, String> values) {
        Set<String> names = new TreeSet<>();
        for (String prefix : List.of(ACCOUNT, DocumentType.LIMITED_ACCOUNT.key())) {
            select(values, prefix)
                    .keySet()
                    .forEach(key -> names.add(key.substring(prefix.length())));
        }
        return names;
    }

    /**
     * Adds the backup's documents of a feature that this site lacks. Returns whether it had any.
     */
    private boolean installIfAbsent(
            String prefix, Map<String, String> current, Map<String, String> values) {
        Map<String, String> installed =
                select(current, prefix).isEmpty() ? select(saved.values(), prefix) : Map.of();
        installed.forEach((key, value) -> values.put(SettingsBackup.INSTALLED + key, value));
        return !installed.isEmpty();
    }

    private void noteOmittedServices() {
        List<SecretFeature> omitted = ServiceCredentials.omittedIn(saved.values());
        if (!omitted.isEmpty()) {
            notes.add(
                    Text.of(
                            "RESTORE_SERVICES_OMITTED",
                            "The backup has no passphrase, so it omits these services with their"
                                    + " credentials: {0}. Their current settings stay; set up the"
                                    + " others again",
                            Text.join(", ", omitted)));
        }
    }

    /** Warns an administrator who may have no local account to return with. */
    private void noteSignIn(Map<String, String> current, Map<String, String> restored) {
        Map<String, String> signIn = select(restored, SIGN_IN);
        if (signIn.equals(select(current, SIGN_IN))) {
            return;
        }
        notes.add(
                signIn.isEmpty()
                        ? Text.of(
                                "RESTORE_SIGN_IN_REMOVED",
                                "The backup has no LDAP or OpenID Connect settings: afterwards only"
                                        + " local accounts can sign in. To prevent that, keep the"
                                        + " current accounts")
                        : Text.of(
                                "RESTORE_SIGN_IN_REPLACED",
                                "The backup's LDAP and OpenID Connect settings, with their role"
                                        + " mappings, replace the current ones"));
    }

    private static Map<String, String> select(Map<String, String> values, String prefix) {
        Map<String, String> selected = new TreeMap<>(values);
        selected.keySet().removeIf(key -> !key.startsWith(prefix));
        return selected;
    }

    /** Returns whether to restore the plugins and the audit log, if the backup has them. */
    boolean restoresAttachments(boolean exist) {
        // A plugin runs with all rights, so it needs as much trust as the backup's accounts.
        if (exist) {
            notes.add(
                    keepsAccounts
                            ? Text.of(
                                    "RESTORE_ATTACHMENTS_SKIPPED",
                                    "The backup's plugins and audit log are not restored, because"
                                            + " the current accounts stay")
                            : Text.of(
                                    "RESTORE_ATTACHMENTS",
                                    "The backup's plugins that this cluster lacks are installed,"
                                            + " and its audit log is added to the current one"));
        }
        return exist && !keepsAccounts;
    }

    /** Returns the TLS state to install, or an empty string to keep the current one. */
    String tls(TlsAdmin current) {
        Optional<TlsPolicy> mode = restoredTlsMode(current);
        notes.add(
                mode.map(each ->
                                Text.of(
                                        "RESTORE_CA_REPLACED",
                                        "The backup's CA replaces the current one, with TLS"
                                                + " mode {0}. Clients that trusted it keep"
                                                + " working",
                                        each.label()))
                        .orElseGet(() ->
                                Text.of(
                                        "RESTORE_CA_KEPT",
                                        "The current CA and TLS mode ({0}) stay",
                                        current.status().mode())));
        return mode.isPresent() ? former.tls() : "";
    }

    private Optional<TlsPolicy> restoredTlsMode(TlsAdmin current) {
        return keepsAccounts ? Optional.empty() : current.modeAfterRestore(former.tls());
    }

    /** Returns whether the imported key-values would require client certificates without TLS. */
    boolean refusesAllClients(Map<String, String> values, TlsAdmin current) {
        return StoredCertificates.mode(values) == CertificateMode.REQUIRED
                && restoredTlsMode(current)
                        .map(TlsPolicy::label)
                        .orElseGet(() -> current.status().mode())
                        .equals(TlsPolicy.DISABLED.label());
    }

    /** Returns the {@link NodeFiles} that a node installs. */
    Map<String, String> files(NodeInfo node) {
        Map<String, String> files = new TreeMap<>();
        // A certificate is valid only for the host that it was issued to.
        former.node(node.id().value())
                .filter(member -> !keepsAccounts && member.host().equals(node.endpoints().host()))
                .ifPresent(member ->
                        files.putAll(select(member.files(), NodeFiles.CONSOLE_CERTIFICATE)));
        if (!files.isEmpty()) {
            notes.add(
                    Text.of(
                            "RESTORE_CONSOLE_CERTIFICATE",
                            "Node {0} uses the backup's self-signed console certificate",
                            node.id()));
        }
        former.nodes().stream()
                .map(member -> select(member.files(), NodeFiles.NAME_SERVER_VALUES))
                .filter(values -> !values.isEmpty())
                .findFirst()
                .ifPresent(files::putAll);
        return files;
    }

    /** Returns the members of a group in the backup; empty if they are unknown. */
    List<String> members(String group) {
        return former.group(group)
                .map(ClusterState.Group::members)
                .orElseGet(() ->
                        Configuration.nodes(
                                        saved.configuration(),
                                        Configuration.key(
                                                new GroupName(group), Configuration.MEMBERS))
                                .stream()
                                .map(NodeId::value)
                                .toList());
    }

    /** Returns the groups that the cluster had when it was backed up, as far as they are known. */
    Set<String> groups() {
        Set<String> groups = new TreeSet<>();
        select(saved.configuration(), "group.")
                .keySet()
                .forEach(key -> groups.add(key.split("\\.", 3)[1]));
        return groups;
    }

    /** Returns the entries of the configuration document that belong to no group. */
    Map<String, String> zones() {
        return select(saved.configuration(), "zone.");
    }

    /**
     * Returns a group's entries of the configuration document. They include the options that came
     * from the former nodes' settings, if the settings of the new members differ.
     *
     * @param defaults the group defaults of each new member
     * @param zones the number of zones that the new members are in
     * @param features the features of the restored cluster
     */
    Map<String, String> options(
            RestorePreview.Group group,
            List<Map<String, String>> defaults,
            long zones,
            ClusterFeatures features) {
        GroupName name = new GroupName(group.name());
        Map<String, String> options =
                new Configuration(saved.configuration(), List.of()).groupOptions(name);
        options.remove(Configuration.MEMBERS);
        options.computeIfPresent("strategy", (_, _) -> group.strategy());
        formerDefaults(group.name())
                .forEach((option, value) -> {
                    // No option stands for the default age. Only "no limit" keeps as much.
                    String kept =
                            option.equals(GroupOptions.RETENTION_HOURS) && value.isEmpty()
                                    ? "0"
                                    : value;
                    if (!defaults.stream().allMatch(each -> value.equals(each.get(option)))
                            && isValid(option, kept)) {
                        options.putIfAbsent(option, kept);
                    }
                });
        String minInSync =
                options.getOrDefault(
                        "minInSync", defaults.getFirst().getOrDefault("minInSync", "1"));
        int replicas = group.members().size();
        if (GroupOptions.minInSyncOf(minInSync) > replicas) {
            String possible =
                    replicas == 1
                            ? ConfigurationCatalogue.initialMinInSync(replicas, features)
                            : Integer.toString(replicas);
            lower(group.name(), options, "minInSync", minInSync, possible);
        }
        String minZones = options.getOrDefault("minZones", "1");
        if (Long.parseLong(minZones) > zones) {
            lower(group.name(), options, "minZones", minZones, Long.toString(zones));
        }
        Map<String, String> entries = new TreeMap<>();
        options.forEach((option, value) -> entries.put(Configuration.key(name, option), value));
        return entries;
    }

    private void lower(
            String group,
            Map<String, String> options,
            String option,
            String value,
            String possible) {
        options.put(option, possible);
        notes.add(
                Text.of(
                        "RESTORE_OPTION_LOWERED",
                        "Group {0} gets {1}={2} instead of {3}, because it has too few replicas"
                                + " or zones",
                        group,
                        option,
                        possible,
                        value));
    }

    private static boolean isValid(String option, String value) {
        return ConfigurationCatalogue.GROUP_OPTIONS.stream()
                .anyMatch(each -> each.key().equals(option) && each.isNormalized(value));
    }

    private Map<String, String> formerDefaults(String group) {
        return members(group).stream()
                .flatMap(node -> former.node(node).stream())
                .map(ClusterState.Member::groupDefaults)
                .filter(each -> !each.isEmpty())
                .findFirst()
                .or(() ->
                        former.nodes().stream()
                                .map(ClusterState.Member::groupDefaults)
                                .filter(each -> !each.isEmpty())
                                .findFirst())
                .map(GroupDefaults::ofRecorded)
                .orElseGet(() ->
                        saved.nodeSettings().isEmpty()
                                ? Map.of()
                                : GroupDefaults.ofFile(saved.nodeSettings()));
    }

    /** Notes where a standalone node's retention differs, because it has no group options. */
    void compareRetention(String group, Map<String, String> defaults) {
        Map<String, String> options = new TreeMap<>(formerDefaults(group));
        if (!options.isEmpty() && select(options, "retention").isEmpty()) {
            // The restored log holds the limits.
            return;
        }
        options.putAll(
                new Configuration(saved.configuration(), List.of())
                        .groupOptions(new GroupName(group)));
        select(options, "retention")
                .forEach((option, value) -> {
                    if (!value.equals(defaults.get(option))) {
                        notes.add(
                                Text.of(
                                        "RESTORE_RETENTION_DIFFERS",
                                        "This node's settings give {0}={1}, but the backup"
                                                + " had {2}",
                                        option,
                                        defaults.get(option),
                                        value));
                    }
                });
    }
}
