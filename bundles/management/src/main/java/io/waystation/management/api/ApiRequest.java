package io.waystation.management.api;

import java.util.Map;

/**
 * An HTTP request without its body and credentials.
 *
 * @param path decoded, relative to {@code /api/v1}
 * @param query decoded parameters
 * @param address of the client
 */
public record ApiRequest(String method, String path, Map<String, String> query, String address) {}
