package io.waystation.webapp.api;

import io.waystation.management.retention.RetentionReport;
import io.waystation.management.service.Operator;

/** The POST routes under {@code /broker-groups/{name}/retention}. Stateless. */
public final class RetentionApi {
    private RetentionApi() {}

    /** Releases disk space up to the previewed position. */
    public static RetentionReport release(Operator operator, String group, JsonBody body) {
        body.allowOnly("position");
        return operator.retention().release(group, body.longValue("position"));
    }

    /** Resumes age retention. Rejects all fields, so that an attempted dry run deletes nothing. */
    public static RetentionReport resume(Operator operator, String group, JsonBody body) {
        body.allowOnly();
        return operator.retention().resume(group);
    }
}
