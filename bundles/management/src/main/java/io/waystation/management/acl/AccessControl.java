package io.waystation.management.acl;

import java.util.List;

/**
 * Access control of the cluster.
 *
 * @param on whether clients are refused what they may not do; otherwise whoever reaches the ports
 *     may do everything
 * @param clients that are there now, and how they fare with it on
 */
public record AccessControl(boolean on, List<SeenClient> clients) {

    /** Those that are refused, or would be. */
    public List<SeenClient> refused() {
        return clients.stream().filter(client -> !client.refusal().isEmpty()).toList();
    }

    /** Those that use an access key. */
    public List<SeenClient> of(String accessKey) {
        return clients.stream().filter(client -> client.accessKey().equals(accessKey)).toList();
    }
}
