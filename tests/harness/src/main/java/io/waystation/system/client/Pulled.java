package io.waystation.system.client;

import java.util.List;

/**
 * The result of a pull.
 *
 * @param status {@code FOUND}, {@code NO_NEW_MSG}, {@code NO_MATCHED_MSG} or {@code OFFSET_ILLEGAL}
 * @param nextOffset the offset for the next pull
 */
public record Pulled(
        String status, long nextOffset, long minOffset, long maxOffset, List<Received> messages) {}
