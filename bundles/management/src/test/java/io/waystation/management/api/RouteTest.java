package io.waystation.management.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tests request binding and paging. JSON in this class is written with single quotes. */
final class RouteTest {
    record Move(long to) {}

    static final class Sample {
        @Endpoint(route = "POST /defaults", action = "", summary = "")
        List<?> defaults(
                @Default("8") int queues,
                @Default("") String body,
                @Default("false") boolean preview) {
            return List.of(queues, body, preview);
        }

        @Endpoint(route = "POST /strict/{name}", action = "", summary = "")
        List<?> strict(
                String name,
                Role role,
                @Default("") List<Move> moves,
                @Nullable Map<String, String> topics) {
            return Arrays.asList(name, role, moves, topics);
        }

        @Endpoint(route = "GET /list", action = "", summary = "")
        List<Integer> list(List<Integer> items) {
            return items;
        }
    }

    private final Map<String, String> query = new HashMap<>();
    private final Map<String, String> headers = new HashMap<>();

    @Test
    void readsUnambiguousSpellings() throws IOException {
        assertEquals(
                "[2,'1.10',true]",
                run("POST", "/defaults", "\uFEFF{'preview':'True','Queues':' 2','body':1.10}"));
        assertEquals("[3,'',false]", run("POST", "/defaults", "{'preview':0,'queues':3.0}"));
        query.put("name", "%DLQ%a/b");
        assertEquals(
                "['%DLQ%a/b','VIEWER',[{'to':4}],{'a':'','A':'1'}]",
                run(
                        "POST",
                        "/strict/-",
                        "{'role':'viewer','moves':[{'to':4}],'topics':{'a':null,'A':1}}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{'queues':null}"})
    void appliesDefaults(String json) throws IOException {
        assertEquals("[8,'',false]", run("POST", "/defaults", json));
    }

    @ParameterizedTest
    @ValueSource(strings = {"preveiw", "preview ", "dryRun", "comment"})
    void refusesAnUnknownFieldByName(String field) {
        assertRejected(field, "/defaults", "{'" + field + "':true}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"'two'", "2.5", "'1.000'", "''", "true", "[2]", "4294967298", "1e999999999"})
    void rejectsNonIntegerValues(String value) {
        assertRejected("queues", "/defaults", "{'queues':" + value + "}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"[]", "'text'", "{} {}", "{'a':1,'a':2}", "a=1", "{'a':1e99999999999}"})
    void rejectsBodyThatIsNotOneJsonObject(String json) {
        assertRejected("The request", "/defaults", json);
    }

    @Test
    void namesTheField() {
        assertRejected("\"body\"", "/defaults", "{'body':{'a':1}}");
        assertRejected("\"preview\"", "/defaults", "{'preview':'maybe'}");
        assertRejected("\"role\"", "/strict/a", "{}");
        assertRejected("\"topics\"", "/strict/a", "{'role':'viewer','topics':['a']}");
        assertRejected("\"to\"", "/strict/a", "{'role':'viewer','moves':[{}]}");
        assertRejected("\"comment\"", "/strict/a", "{'role':'viewer','comment':1}");
        query.put("selector", "a");
        assertRejected("JSON body", "/strict/a", "{'role':'viewer'}");
    }

    @Test
    void aReadRefusesAnUnknownParameterByName() {
        query.putAll(Map.of("items", "1", "limt", "1"));
        ManagementException e =
                assertThrows(ManagementException.class, () -> run("GET", "/list", ""));
        assertTrue(e.getMessage().startsWith("Unknown field \"limt\""), e.getMessage());
    }

    @Test
    void pagesOnlyOnRequest() throws IOException {
        query.put("items", "1, 2,3");
        assertEquals("[1,2,3]", run("GET", "/list", ""));
        query.putAll(Map.of("offset", "1", "limit", "1"));
        assertEquals("[2]", run("GET", "/list", ""));
        assertEquals("3", headers.get("X-Total-Count"));
        query.put("limit", "-1");
        assertThrows(ManagementException.class, () -> run("GET", "/list", ""));
    }

    private void assertRejected(String text, String path, String json) {
        ManagementException e =
                assertThrows(ManagementException.class, () -> run("POST", path, json));
        assertEquals(Reason.INVALID, e.reason());
        assertTrue(e.getMessage().contains(text), e.getMessage());
    }

    private String run(String verb, String path, String json) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Route route =
                Route.declaredBy(Sample.class)
                        .filter(each -> each.matches(verb, Route.split(path)))
                        .findFirst()
                        .orElseThrow();
        route.run(
                new Sample(),
                new ApiRequest(verb, path, query, ""),
                json.replace("'", "\"").getBytes(StandardCharsets.UTF_8),
                (_, sent) -> {
                    headers.putAll(sent);
                    return out;
                });
        return out.toString(StandardCharsets.UTF_8).replace("\"", "'");
    }
}
