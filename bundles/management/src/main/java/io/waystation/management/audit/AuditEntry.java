package io.waystation.management.audit;

/** What is to be written into the audit log; see {@link AuditRecord} for the fields. */
public record AuditEntry(
        long atMs,
        String who,
        String from,
        String action,
        String target,
        String before,
        String after,
        String result) {

    /** Longer texts are cut: the log is bounded by its number of records. */
    private static final int CHARS_MAX = 4_000;

    public AuditEntry {
        who = cut(who);
        from = cut(from);
        target = cut(target);
        before = cut(before);
        after = cut(after);
        result = cut(result);
    }

    private static String cut(String text) {
        return text.length() <= CHARS_MAX ? text : text.substring(0, CHARS_MAX - 1) + "…";
    }
}
