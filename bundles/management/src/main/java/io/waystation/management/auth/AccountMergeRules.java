package io.waystation.management.auth;

import io.waystation.controller.DocumentType;
import io.waystation.management.Role;
import io.waystation.management.merge.MergeRules;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Merges accounts and API tokens. A password is an item of its own, so that a change of the role
 * never brings back an earlier one. A removal and the lower role win. Stateless.
 */
public final class AccountMergeRules implements MergeRules {
    private static final String ACCOUNT = DocumentType.ACCOUNT.key();
    private static final String PASSWORD = "password:";

    @Override
    public Map<String, String> items(Map<String, String> documents) {
        Map<String, String> items = new TreeMap<>(documents);
        accounts(documents)
                .forEach(
                        account -> {
                            items.put(account.name(), withPassword(account, ""));
                            items.put(PASSWORD + account.name(), account.passwordHash());
                        });
        return items;
    }

    @Override
    public Map<String, String> documents(Map<String, String> items) {
        Map<String, String> documents = new TreeMap<>(items);
        documents.keySet().removeIf(key -> key.startsWith(ACCOUNT) || key.startsWith(PASSWORD));
        accounts(items)
                .forEach(
                        account -> {
                            String hash = items.get(PASSWORD + account.name());
                            if (hash != null) {
                                documents.put(account.name(), withPassword(account, hash));
                            }
                        });
        return documents;
    }

    @Override
    public String resolve(String key, String earlier, String later) {
        if (!key.startsWith(ACCOUNT)) {
            return later;
        }
        Account first = Account.of(key, earlier);
        Account second = Account.of(key, later);
        Role lower = first.role().includes(second.role()) ? second.role() : first.role();
        // A version that is new to both sites ends the account's sessions at both.
        return first.withSecrets(
                        lower, "", Math.max(first.secretsVersion(), second.secretsVersion()) + 1)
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
        if (administrators(merged).findAny().isEmpty()) {
            administrators(before).forEach(account -> repaired.put(account.name(), account.text()));
        }
        return repaired;
    }

    private static Stream<Account> administrators(Map<String, String> documents) {
        return accounts(documents).filter(account -> account.role() == Role.ADMINISTRATOR);
    }

    /** Returns the accounts, each named by its whole key. */
    private static Stream<Account> accounts(Map<String, String> values) {
        return values.entrySet().stream()
                .filter(each -> each.getKey().startsWith(ACCOUNT))
                .map(each -> Account.of(each.getKey(), each.getValue()));
    }

    private static String withPassword(Account account, String hash) {
        return account.withSecrets(account.role(), hash, account.secretsVersion()).text();
    }
}
