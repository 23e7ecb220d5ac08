package io.waystation.migration.assess;

import static io.waystation.wire.RemotingCommand.request;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.waystation.importer.AclReader;
import io.waystation.importer.ImportPlan;
import io.waystation.importer.ImportReport.Kind;
import io.waystation.importer.ImportReport.Result;
import io.waystation.importer.LiteralYaml;
import io.waystation.importer.MetadataReader;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.migration.remote.Brokers;
import io.waystation.migration.remote.Reply;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Reads the definitions of a running RocketMQ cluster into the importer's plan. Blocks. */
public record SourceDefinitions(Brokers source, ImportPlan plan) {
    /** Returns the content of {@code plain_acl.yml}. Later versions of RocketMQ have dropped it. */
    private static final int GET_BROKER_CLUSTER_ACL_CONFIG = 54;

    /**
     * Reads the topics. Returns the names of all that belong to applications, even if they cannot
     * be imported.
     */
    public Set<String> readTopics() {
        source.masters().keySet().forEach(plan::addServerName);
        Set<String> names = new TreeSet<>();
        for (Reply reply : source.callAll(() -> request(RequestCode.GET_ALL_TOPIC_CONFIG))) {
            JsonNode body = reply.json();
            if (body.path("topicConfigTable") instanceof ObjectNode table) {
                table.fieldNames().forEachRemaining(names::add);
                body.path("topicQueueMappingDetailMap")
                        .forEachEntry((topic, _) -> {
                            table.remove(topic);
                            plan.report()
                                    .add(
                                            Kind.TOPIC,
                                            topic,
                                            Result.UNSUPPORTED,
                                            "static topic; it stays at RocketMQ");
                        });
            }
            new MetadataReader(plan).read(body.toString());
        }
        plan.report().rows().stream()
                .filter(row -> row.kind() == Kind.TOPIC && row.result() == Result.SKIPPED)
                .forEach(row -> names.remove(row.name()));
        return names;
    }

    void readGroups() {
        source.callAll(() -> request(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG))
                .forEach(reply -> new MetadataReader(plan).read(reply.json().toString()));
    }

    /**
     * Reads the users of either version of RocketMQ's access control. Returns whether it is on.
     *
     * @param aclFile the text of a {@code plain_acl.yml} with further users; may be empty
     */
    boolean readUsers(String aclFile) {
        boolean isOn = false;
        for (Map.Entry<String, String> master : source.masters().entrySet()) {
            boolean isPlain = "true".equals(source.settings(master.getKey()).get("aclEnable"));
            try {
                if (isPlain) {
                    isOn = true;
                    readPlainUsers(master.getValue());
                } else {
                    isOn |= readPolicyUsers(master.getValue());
                }
            } catch (ManagementException | IllegalArgumentException e) {
                isOn = true;
                if (aclFile.isEmpty()) {
                    plan.report()
                            .add(
                                    Kind.USER,
                                    "*",
                                    Result.MANUAL,
                                    "RocketMQ does not reveal its users; repeat the start with its"
                                        + " plain_acl.yml as the ACL file (--acl), or create them"
                                        + " with the same keys");
                }
            }
        }
        if (!aclFile.isEmpty()) {
            readAclFile(aclFile);
        }
        return isOn;
    }

    private void readAclFile(String text) {
        try {
            if (text.length() > AclReader.UPLOAD_BYTES_MAX) {
                throw new IllegalArgumentException("larger than 1 MiB");
            }
            new AclReader(plan).read(LiteralYaml.parse(text));
        } catch (IllegalArgumentException e) {
            // The cause quotes a line, which may contain a secret key.
            throw Reason.INVALID
                    .because(
                            "MIGRATION_ACL_FILE",
                            "The ACL file cannot be imported: {0}",
                            e.getMessage())
                    .at("acl");
        }
    }

    private void readPlainUsers(String master) {
        JsonNode acl = source.call(master, request(GET_BROKER_CLUSTER_ACL_CONFIG)).json();
        new AclReader(plan)
                .read(
                        Map.of(
                                "accounts",
                                literal(acl.path("plainAccessConfigs")),
                                "globalWhiteRemoteAddresses",
                                literal(acl.path("globalWhiteAddrs"))));
    }

    private static Object literal(JsonNode node) {
        if (node.isObject()) {
            return node.propertyStream()
                    .filter(field -> !field.getValue().isNull())
                    .collect(
                            Collectors.toMap(
                                    Map.Entry::getKey, field -> literal(field.getValue())));
        }
        return node.isValueNode()
                ? node.asText()
                : node.valueStream().map(SourceDefinitions::literal).toList();
    }

    private boolean readPolicyUsers(String master) {
        Reply users = source.call(master, request(RequestCode.AUTH_LIST_USER));
        if (!users.isSuccess() && users.code() != ResponseCode.NO_PERMISSION) {
            return false;
        }
        for (JsonNode listed : users.json()) {
            String name = listed.path("username").asText();
            JsonNode user =
                    source.call(master, request(RequestCode.AUTH_GET_USER).add("username", name))
                            .json();
            JsonNode acl =
                    source.call(
                                    master,
                                    request(RequestCode.AUTH_GET_ACL)
                                            .add("subject", "User:" + name))
                            .json();
            new PolicyReader(plan, name).read(user, acl);
        }
        return !users.json().isEmpty();
    }
}
