package io.waystation.migration.assess;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.importer.ImportItem;
import io.waystation.importer.ImportPlan;
import io.waystation.importer.ImportReport.Result;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.util.List;
import java.util.Map;

final class PolicyReaderTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final ImportPlan plan = new ImportPlan();

    private List<ImportItem.User> read(String password, String status, String acl)
            throws IOException {
        new PolicyReader(plan, "shop")
                .read(
                        JSON.valueToTree(Map.of("password", password, "userStatus", status)),
                        JSON.readTree(acl));
        return plan.items(ImportItem.User.class);
    }

    @Test
    void grantsNoMoreThanRocketMqDid() throws IOException {
        ImportItem.User user =
                read(
                                "secret-key",
                                "enable",
                                """
                                {"policies": [
                                  {"policyType": "Default", "entries": [
                                    {"resource": "Topic:pay-open", "actions": ["All"], "decision": "Allow"},
                                    {"resource": "*", "actions": ["Sub"], "decision": "Allow"}]},
                                  {"policyType": "Custom", "entries": [
                                    {"resource": "Topic:pay*", "actions": ["All"], "decision": "Deny"},
                                    {"resource": "Topic:orders", "actions": ["Pub"], "decision": "Allow"},
                                    {"resource": "Topic:office", "actions": ["Pub"], "decision": "Allow",
                                     "sourceIps": ["192.0.2.1"]}]}]}
                                """)
                        .getFirst();

        assertEquals(
                Map.of("*", "SUB", "pay*", "DENY", "pay-open", "DENY", "orders", "PUB|SUB"),
                user.topics());
        assertEquals(Map.of("*", "SUB"), user.groups());
        assertFalse(user.administrator());
        assertEquals(Result.MANUAL, plan.report().rows().getFirst().result());
    }

    @ParameterizedTest
    @CsvSource({"secret-key, disable", "********, enable", "'', enable", "short, enable"})
    void reportsAUserThatCannotBeImported(String password, String status) throws IOException {
        assertEquals(List.of(), read(password, status, "{}"));
        assertEquals(1, plan.report().rows().size());
    }
}
