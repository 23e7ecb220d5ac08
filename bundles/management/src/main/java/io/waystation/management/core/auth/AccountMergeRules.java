package io.waystation.management.core.auth;

import io.waystation.management.core.merge.MergeRules;

import java.util.Map;
import java.util.TreeMap;

/**
 * Merges accounts, API tokens and limited roles. An account is one item whichever key stores it.
 * Its password is an item of its own, so that a change of the role never brings back an earlier
 * one. A removal and the lesser rights win. Stateless.
 */
public final class AccountMergeRules implements MergeRules {
    private static final String PASSWORD = "password:" + Account.KEY;

    @Override
    public Map<String, String> items(Map<String, String> documents) {
        Map<String, String> items = new TreeMap<>(documents);
        items.keySet().removeIf(Account::isKey);
        Account.all(documents)
                .forEach(account -> {
                    items.put(Account.KEY + account.name(), withPassword(account, ""));
                    items.put(PASSWORD + account.name(), account.passwordHash());
                });
        return items;
    }

    @Override
    public Map<String, String> documents(Map<String, String> items) {
        Map<String, String> documents = new TreeMap<>(items);
        documents.keySet().removeIf(key -> Account.isKey(key) || key.startsWith(PASSWORD));
        Account.all(items)
                .forEach(account -> {
                    String hash = items.get(PASSWORD + account.name());
                    if (hash != null) {
                        documents.put(account.key(), withPassword(account, hash));
                    }
                });
        return documents;
    }

    @Override
    public String resolve(String key, String earlier, String later) {
        if (key.startsWith(LimitedRole.KEY)) {
            return LimitedRole.parse(earlier).narrowedBy(LimitedRole.parse(later)).text();
        }
        if (!Account.isKey(key)) {
            return later;
        }
        Account first = Account.of(key, earlier);
        Account second = Account.of(key, later);
        // A version that is new to both sites ends the account's sessions at both.
        return first.withSecrets(
                        first.grant().narrowedBy(second.grant()),
                        "",
                        Math.max(first.secretsVersion(), second.secretsVersion()) + 1)
                .text();
    }

    @Override
    public String resolveRemoval(String key, String earlier, String later) {
        return REMOVED;
    }

    /** Keeps this site's administrators if each site has removed those that the other kept. */
    @Override
    public Map<String, String> repair(Map<String, String> before, Map<String, String> merged) {
        Map<String, String> repaired = new TreeMap<>(merged);
        if (Account.all(merged).noneMatch(Account::isAdministrator)) {
            for (Account account : Account.all(before).filter(Account::isAdministrator).toList()) {
                repaired.remove(Account.LIMITED_KEY + account.name());
                repaired.put(account.key(), account.text());
            }
        }
        return repaired;
    }

    private static String withPassword(Account account, String hash) {
        return account.withSecrets(account.grant(), hash, account.secretsVersion()).text();
    }
}
