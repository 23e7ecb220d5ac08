package io.waystation.management.api;

import com.fasterxml.jackson.databind.node.TextNode;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * The offset and limit with which a request pages through a list result. By default the entire list
 * is returned.
 */
record Page(int offset, int limit) {
    static final List<String> PARAMETERS = List.of("offset", "limit");
    static final String TOTAL_HEADER = "X-Total-Count";

    static Page of(Map<String, String> query) {
        return new Page(count(query, "offset", 0), count(query, "limit", Integer.MAX_VALUE));
    }

    private static int count(Map<String, String> query, String name, int fallback) {
        int count =
                query.containsKey(name)
                        ? Binder.integer(name, TextNode.valueOf(query.get(name)))
                        : fallback;
        if (count < 0) {
            throw Binder.mustBe(name, "0 or more");
        }
        return count;
    }

    void send(List<?> all, ApiResponse response) throws IOException {
        response.begin(
                        200,
                        Map.of(
                                "Content-Type",
                                Json.MEDIA_TYPE,
                                TOTAL_HEADER,
                                Integer.toString(all.size())))
                .write(Json.bytes(all.stream().skip(offset).limit(limit).toList()));
    }
}
