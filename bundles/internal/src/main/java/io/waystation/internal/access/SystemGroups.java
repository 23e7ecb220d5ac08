package io.waystation.internal.access;

import java.util.regex.Pattern;

/**
 * Identifies the built-in consumer groups, which administration tools use without creating them
 * first. Stateless.
 */
public final class SystemGroups {

    private static final Pattern NAMES =
            Pattern.compile(
                    "TOOLS_CONSUMER|FILTERSRV_CONSUMER|SELF_TEST_C_GROUP|CID_ONS-HTTP-PROXY"
                        + "|CID_ONSAPI_(PULL|PERMISSION|OWNER)|CID_RMQ_SYS_.*|waystation-(receive|console)");

    private SystemGroups() {}

    /** Returns whether a group belongs to RocketMQ's or Waystation's own tools. */
    public static boolean contains(String group) {
        return NAMES.matcher(group).matches();
    }
}
