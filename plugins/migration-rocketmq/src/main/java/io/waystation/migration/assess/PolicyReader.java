package io.waystation.migration.assess;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.importer.ImportItem;
import io.waystation.importer.ImportPlan;
import io.waystation.importer.ImportReport.Kind;
import io.waystation.importer.ImportReport.Result;
import io.waystation.internal.access.ClientKeys;
import io.waystation.internal.access.Permission;
import io.waystation.internal.access.Permissions;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Translates a user of RocketMQ's ACL 2.0. The user never gets more permissions than it had. */
record PolicyReader(ImportPlan plan, String name) {
    private static final String ANY = Permissions.ANY;

    /** RocketMQ applies the first matching rule in this order. */
    private static final Comparator<Rule> PRECEDENCE =
            Comparator.comparing(Rule::isDefault)
                    .thenComparing(rule -> rule.type.equals(ANY))
                    .thenComparing(rule -> rule.pattern.endsWith(ANY))
                    .thenComparingInt(rule -> -rule.pattern.length())
                    .thenComparing(Rule::allows);

    private record Rule(
            boolean isDefault, String type, String pattern, List<String> actions, boolean allows) {
        boolean covers(String names, String action) {
            return (actions.contains(action) || actions.contains("All"))
                    && (pattern.endsWith(ANY)
                            ? names.startsWith(pattern.substring(0, pattern.length() - 1))
                            : names.equals(pattern));
        }
    }

    void read(JsonNode user, JsonNode acl) {
        if (user.path("userStatus").asText().equalsIgnoreCase("disable")) {
            report(Result.MANUAL, "disabled in RocketMQ, and not imported");
            return;
        }
        String secretKey = user.path("password").asText("");
        if (secretKey.matches("\\**")) {
            report(
                    Result.MANUAL,
                    "RocketMQ does not reveal the secret key; create the user with the same keys");
            return;
        }
        try {
            ClientKeys.checkAccessKey(name);
            ClientKeys.checkSecretKey(secretKey);
        } catch (IllegalArgumentException e) {
            report(Result.FAILED, String.valueOf(e.getMessage()));
            return;
        }
        List<Rule> rules = rules(acl);
        plan.add(
                new ImportItem.User(
                        name,
                        secretKey,
                        user.path("userType").asText().equalsIgnoreCase("Super"),
                        permissions(rules, "Topic"),
                        permissions(rules, "Group")));
    }

    private List<Rule> rules(JsonNode acl) {
        List<Rule> rules = new ArrayList<>();
        for (JsonNode policy : acl.path("policies")) {
            for (JsonNode entry : policy.path("entries")) {
                String resource = entry.path("resource").asText();
                boolean allows = entry.path("decision").asText().equalsIgnoreCase("Allow");
                if (!entry.path("sourceIps").isEmpty()) {
                    report(
                            Result.MANUAL,
                            "the rule for "
                                    + resource
                                    + " names source addresses; it "
                                    + (allows ? "is not imported" : "now denies all addresses"));
                    if (allows) {
                        continue;
                    }
                }
                String[] parts = resource.split(":", 2);
                rules.add(
                        new Rule(
                                policy.path("policyType").asText().equalsIgnoreCase("Default"),
                                parts[0],
                                parts[parts.length - 1],
                                entry.path("actions").valueStream().map(JsonNode::asText).toList(),
                                allows));
            }
        }
        return rules;
    }

    /** RocketMQ selects a rule for each action, whereas one rule decides both here. */
    private static Map<String, String> permissions(List<Rule> all, String type) {
        List<Rule> rules =
                all.stream()
                        .filter(rule -> rule.type.equals(type) || rule.type.equals(ANY))
                        .toList();
        Map<String, String> permissions = new TreeMap<>();
        for (Rule rule : rules) {
            boolean subscribes = allows(rules, rule.pattern, "Sub");
            Permission permission = subscribes ? Permission.SUB : Permission.DENY;
            if (allows(rules, rule.pattern, "Pub")) {
                permission = subscribes ? Permission.PUB_SUB : Permission.PUB;
            }
            permissions.put(rule.pattern, permission.toString());
        }
        return permissions;
    }

    private static boolean allows(List<Rule> rules, String names, String action) {
        return rules.stream()
                .filter(rule -> rule.covers(names, action))
                .min(PRECEDENCE)
                .map(Rule::allows)
                .orElse(false);
    }

    private void report(Result result, String detail) {
        plan.report().add(Kind.USER, name, result, detail);
    }
}
