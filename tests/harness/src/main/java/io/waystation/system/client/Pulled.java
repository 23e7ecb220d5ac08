package io.waystation.system.client;

import java.util.List;

/**
 * The answer to one pull.
 *
 * @param status {@code FOUND}, {@code NO_NEW_MSG}, {@code NO_MATCHED_MSG} or {@code OFFSET_ILLEGAL}
 * @param nextOffset where to go on
 */
public record Pulled(
        String status, long nextOffset, long minOffset, long maxOffset, List<Received> messages) {}
