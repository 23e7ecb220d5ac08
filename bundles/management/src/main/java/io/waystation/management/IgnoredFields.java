package io.waystation.management;

import java.util.List;

/**
 * A parameter of a {@linkplain Endpoint#lenient lenient} endpoint that receives the names of the
 * request's unknown fields.
 */
public record IgnoredFields(List<String> names) {}
