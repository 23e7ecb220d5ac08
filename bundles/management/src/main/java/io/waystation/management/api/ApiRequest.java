package io.waystation.management.api;

import java.util.Map;

/**
 * An HTTP request without its body and credentials.
 *
 * @param path the decoded path, relative to {@code /api/v1}
 * @param query the decoded query parameters
 * @param address the client's address
 */
public record ApiRequest(String method, String path, Map<String, String> query, String address) {}
