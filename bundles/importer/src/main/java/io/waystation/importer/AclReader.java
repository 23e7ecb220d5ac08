package io.waystation.importer;

import io.waystation.importer.ImportReport.Kind;
import io.waystation.importer.ImportReport.Result;
import io.waystation.internal.access.ClientKeys;
import io.waystation.internal.access.Permission;
import io.waystation.internal.access.Permissions;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads the users from RocketMQ's {@code plain_acl.yml}. An imported user never gets more
 * permissions than it had in RocketMQ.
 */
public record AclReader(ImportPlan plan) {

    /** The size limit of a file that is sent to a node. */
    public static final int UPLOAD_BYTES_MAX = 1 << 20;

    private static final String ACCOUNTS = "accounts";
    private static final String GLOBAL_ADDRESSES = "globalWhiteRemoteAddresses";
    private static final Set<String> FILE_FIELDS =
            Set.of(ACCOUNTS, GLOBAL_ADDRESSES, "dataVersion");
    private static final Set<String> ACCOUNT_FIELDS =
            Set.of(
                    "accessKey",
                    "secretKey",
                    "whiteRemoteAddress",
                    "admin",
                    "defaultTopicPerm",
                    "defaultGroupPerm",
                    "topicPerms",
                    "groupPerms");

    /** Reads a parsed file, which consists of maps, lists and strings. */
    public void read(@Nullable Object document) {
        if (!(document instanceof Map<?, ?> file)
                || !(file.containsKey(ACCOUNTS) || file.containsKey(GLOBAL_ADDRESSES))) {
            throw new IllegalArgumentException("not an ACL file: it has no 'accounts'");
        }
        reportUnknownFields("*", file, FILE_FIELDS);
        reportAddresses("*", file.get(GLOBAL_ADDRESSES));
        List<?> accounts = list(file.get(ACCOUNTS));
        for (int i = 0; i < accounts.size(); i++) {
            if (!(accounts.get(i) instanceof Map<?, ?> account)
                    || !(account.get("accessKey") instanceof String user)) {
                throw new IllegalArgumentException("account " + (i + 1) + " has no accessKey");
            }
            try {
                readAccount(user, account);
            } catch (IllegalArgumentException e) {
                report(user, Result.FAILED, String.valueOf(e.getMessage()));
            }
        }
    }

    private void readAccount(String user, Map<?, ?> account) {
        reportUnknownFields(user, account, ACCOUNT_FIELDS);
        reportAddresses(user, account.get("whiteRemoteAddress"));
        String secretKey = text(account.get("secretKey"), "secretKey");
        ClientKeys.checkAccessKey(user);
        ClientKeys.checkSecretKey(secretKey);
        boolean isAdministrator = isAdministrator(account);
        if (isAdministrator
                && !(list(account.get("topicPerms")).isEmpty()
                        && list(account.get("groupPerms")).isEmpty())) {
            isAdministrator = false;
            report(
                    user,
                    Result.MANUAL,
                    "admin is not imported, because it would override this user's topicPerms and"
                            + " groupPerms; see 'client-user change --administrator'");
        }
        plan.add(
                new ImportItem.User(
                        user,
                        secretKey,
                        isAdministrator,
                        permissions(user, account, "defaultTopicPerm", "topicPerms"),
                        permissions(user, account, "defaultGroupPerm", "groupPerms")));
    }

    private static boolean isAdministrator(Map<?, ?> account) {
        return switch (text(account.get("admin"), "admin").toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off", "" -> false;
            default -> throw new IllegalArgumentException("admin must be true or false");
        };
    }

    private Map<String, String> permissions(
            String user, Map<?, ?> account, String defaultField, String listField) {
        Map<String, String> permissions = new TreeMap<>();
        permissions.put(
                Permissions.ANY, permission(user, text(account.get(defaultField), defaultField)));
        for (Object entry : list(account.get(listField))) {
            String[] parts = entry instanceof String text ? text.split("=", -1) : new String[0];
            if (parts.length != 2 || parts[0].isBlank()) {
                throw new IllegalArgumentException(
                        "each entry of " + listField + " must be NAME=PERMISSION");
            }
            if (parts[0].contains(Permissions.ANY)) {
                report(
                        user,
                        Result.MANUAL,
                        "ignored "
                                + entry
                                + ": '*' matches nothing in RocketMQ, but is a wildcard here");
            } else {
                permissions.put(parts[0].strip(), permission(user, parts[1]));
            }
        }
        return permissions;
    }

    private String permission(String user, String text) {
        Permission permission =
                switch (text.strip()) {
                    case "PUB" -> Permission.PUB;
                    case "SUB" -> Permission.SUB;
                    case "PUB|SUB", "SUB|PUB" -> Permission.PUB_SUB;
                    case "DENY", "" -> Permission.DENY;
                    default -> {
                        report(
                                user,
                                Result.MANUAL,
                                "'"
                                        + text
                                        + "' is not a permission and means DENY, as in RocketMQ");
                        yield Permission.DENY;
                    }
                };
        return permission.toString();
    }

    /**
     * Reports address allow-lists as unsupported. In RocketMQ they only exempt addresses from
     * authentication, so dropping them grants no extra access.
     */
    private void reportAddresses(String user, @Nullable Object addresses) {
        list(addresses).stream()
                .map(address -> text(address, "an address"))
                .filter(address -> !address.isBlank())
                .forEach(address ->
                        report(
                                user,
                                Result.UNSUPPORTED,
                                "address allow-list "
                                        + address
                                        + ": these clients need valid keys and"
                                        + " permissions"));
    }

    private void reportUnknownFields(String user, Map<?, ?> fields, Set<String> known) {
        for (Object field : fields.keySet()) {
            // If the space after a colon is missing, YAML parses the value as part of the field's
            // name. Strip the value before the name is reported.
            String name = text(field, "a field name").split(":", -1)[0];
            if (!known.contains(String.valueOf(field))) {
                report(user, Result.UNSUPPORTED, "unknown or malformed field " + name);
            }
        }
    }

    private void report(String user, Result result, String detail) {
        plan.report().add(Kind.USER, user, result, detail);
    }

    private static List<?> list(@Nullable Object value) {
        return switch (value) {
            case null -> List.of();
            case List<?> list -> list;
            default -> List.of(value);
        };
    }

    private static String text(@Nullable Object value, String what) {
        return switch (value) {
            case null -> "";
            case String text -> text;
            default -> throw new IllegalArgumentException(what + " must be text; put it in quotes");
        };
    }
}
