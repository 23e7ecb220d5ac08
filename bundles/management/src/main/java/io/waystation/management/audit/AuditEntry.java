package io.waystation.management.audit;

/** An event to append to the audit log. {@link AuditRecord} describes the fields. */
public record AuditEntry(
        long atMs,
        String who,
        String from,
        String action,
        String target,
        String before,
        String after,
        String result) {

    /**
     * Maximum length of a field; longer values are truncated. The audit log limits only the number
     * of records, so this limit is needed to bound its size.
     */
    private static final int CHARS_MAX = 4_000;

    public AuditEntry {
        who = truncate(who);
        from = truncate(from);
        target = truncate(target);
        before = truncate(before);
        after = truncate(after);
        result = truncate(result);
    }

    private static String truncate(String text) {
        return text.length() <= CHARS_MAX ? text : text.substring(0, CHARS_MAX - 1) + "…";
    }
}
