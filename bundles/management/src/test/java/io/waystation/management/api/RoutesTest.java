package io.waystation.management.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.management.Action;

import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;

final class RoutesTest {
    @Test
    void routesAreUnambiguous() {
        Set<String> patterns = new HashSet<>();
        Routes.all().forEach(route -> assertTrue(patterns.add(route.pattern()), route.pattern()));
        assertEquals(
                "/jms/transactions",
                Routes.find(new ApiRequest("GET", "/jms/transactions", Map.of(), "")).path());
    }

    @Test
    void everyActionHasARoute() {
        Set<Action> missing = new HashSet<>(Routes.ACTIONS.values());
        Routes.all().stream()
                .filter(route -> !Routes.isPublic(route))
                .map(Routes::action)
                .forEach(missing::remove);
        assertEquals(Set.of(), missing);
    }

    @Test
    void theDocumentDescribesRequestsAndResponses() {
        JsonNode create = OpenApi.DOCUMENT.at("/paths/~1topics/post");
        assertEquals("OPERATOR", create.path("x-role").asText());
        assertEquals("integer", create.findPath("queues").path("type").asText());
        assertEquals(8, create.findPath("queues").path("default").asInt());
        assertEquals(
                "#/components/schemas/Topic",
                create.at("/responses/200").findPath("$ref").asText());
        assertEquals(
                "boolean",
                OpenApi.DOCUMENT.at("/components/schemas/Topic/properties/ordered/type").asText());
        OpenApi.DOCUMENT
                .findValuesAsText("$ref")
                .forEach(ref -> assertTrue(OpenApi.DOCUMENT.at(ref.substring(1)).isObject(), ref));
    }
}
