package io.waystation.client;

/**
 * The category of a failure, which determines whether the request was applied and whether the
 * client retries it.
 *
 * <table>
 * <caption>Automatic retries, until the operation's deadline</caption>
 * <tr><th>failure</th><th>applied?</th><th>retried?</th><th>reason</th></tr>
 * <tr><td>{@link #REFUSED}</td><td>no</td><td>only sends that are not permitted, with a refreshed route</td><td>other requests would be refused again</td></tr>
 * <tr><td>{@link #NOT_FOUND}</td><td>no</td><td>only sends, with a refreshed route</td><td>the cached route may predate the topic</td></tr>
 * <tr><td>{@link #UNAVAILABLE}</td><td>no</td><td>yes, preferably on another server</td><td>the request was not sent, or the server is not serving</td></tr>
 * <tr><td>{@link #OVERLOADED}</td><td>no</td><td>only if the broker was busy, after a backoff</td><td>if a client limit is reached, only the caller can reduce the load</td></tr>
 * <tr><td>{@link #UNCERTAIN}</td><td>unknown</td><td>reads: yes; sends: unless {@link ProducerOptions#resendUncertain} is false; other changes: never</td><td>a retry can apply the request twice</td></tr>
 * <tr><td>{@link #CLOSED}</td><td>no</td><td>never</td><td>the client or producer was closed</td></tr>
 * </table>
 */
public enum Failure {
    /** The request is invalid, not permitted or not supported. */
    REFUSED,
    /** The topic, group or message does not exist. */
    NOT_FOUND,
    /** There is no route, connection or available broker. */
    UNAVAILABLE,
    /** The broker is busy, or a limit of this client is reached. */
    OVERLOADED,
    /** The request was sent, but its outcome is unknown. */
    UNCERTAIN,
    /** The client, producer or consumer is closed. */
    CLOSED
}
