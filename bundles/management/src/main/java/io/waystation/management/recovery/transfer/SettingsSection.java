package io.waystation.management.recovery.transfer;

import io.waystation.controller.Configuration;
import io.waystation.controller.KeyValues;
import io.waystation.controller.conversion.DocumentParts;
import io.waystation.management.core.auth.AccountMergeRules;
import io.waystation.management.core.auth.Accounts;
import io.waystation.management.core.merge.Bundles;
import io.waystation.management.core.merge.MergeRules;
import io.waystation.management.security.acl.ClientUserMergeRules;
import io.waystation.management.security.certificate.CertificateMergeRules;
import io.waystation.management.security.quota.QuotaMergeRules;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The sections of the shared key-value store that are backed up and replicated over a DR link. The
 * names are part of the link's protocol.
 */
enum SettingsSection implements MirroredSection {
    ACCOUNTS("(limited-)?(account|token)\\..*|limited-role\\..*", new AccountMergeRules()),
    CLIENT_USERS("client-user\\..*|access-control", new ClientUserMergeRules()),
    CLIENT_CERTIFICATES("client-certificates\\..*", new CertificateMergeRules()),
    SIGN_IN("sign-in\\..*", new Bundles(List.of("sign-in.oidc."), true)),
    AUDIT_SYSLOG("audit-syslog\\..*", new Bundles(List.of("audit-syslog."), false)),
    OUTBOUND_TRUST("outbound\\.authorities", new Bundles(List.of(), true)),
    CONSOLE("setting\\..*", new Bundles(List.of("setting.MAIL_", "setting.WEB_HOOK"), false)),
    QUOTAS("quota\\..*", new QuotaMergeRules());

    private final Pattern keys;

    @SuppressWarnings("ImmutableEnumChecker") // The rules are stateless.
    private final MergeRules rules;

    SettingsSection(String keys, MergeRules rules) {
        this.keys = Pattern.compile(keys);
        this.rules = rules;
    }

    @Override
    public MergeRules rules() {
        return rules;
    }

    @Override
    public Map<String, String> read(KeyValues shared) {
        return select(shared.values());
    }

    /**
     * Returns this section's documents, each of them whole. Failed sign-in counts and lockouts are
     * removed from accounts, because they are local to each site.
     */
    @Override
    public Map<String, String> select(Map<String, String> all) {
        Map<String, String> selected = new TreeMap<>();
        all.forEach((key, value) -> {
            if (keys.matcher(key).matches()) {
                selected.put(key, Accounts.withoutLockout(key, value));
            }
        });
        return DocumentParts.join(selected);
    }

    /**
     * Returns the changes that give this section the desired values. An empty value deletes a key.
     */
    Map<String, String> changes(Map<String, String> current, Map<String, String> desired) {
        Map<String, String> changes = new TreeMap<>();
        Configuration.difference(select(current), select(desired))
                .forEach((key, change) ->
                        changes.put(key, Objects.requireNonNullElse(change.after(), "")));
        return changes;
    }
}
