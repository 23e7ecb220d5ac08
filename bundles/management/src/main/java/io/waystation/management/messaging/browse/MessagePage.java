package io.waystation.management.messaging.browse;

import java.util.List;

/**
 * One page of a search. A filtered page can be short, or empty, before the search is complete.
 *
 * @param scanned how many messages this page covers, matching or not
 * @param next the cursor of the next page; empty on the last page
 * @param unreadable how many of the scanned messages have a body that could not be searched
 * @param groupsWithoutMaster the broker groups whose messages may be missing
 */
public record MessagePage(
        List<MessageSummary> messages,
        long scanned,
        String next,
        long unreadable,
        List<String> groupsWithoutMaster) {

    MessagePage omitting(List<String> groups) {
        return new MessagePage(messages, scanned, next, unreadable, groups);
    }
}
