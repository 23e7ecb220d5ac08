package io.waystation.client;

/**
 * What kind of failure it was, which says what became of the request and who tries again.
 *
 * <table>
 * <caption>What is retried, by the client, until the deadline of the operation</caption>
 * <tr><th>failure</th><th>carried out?</th><th>retried?</th><th>why</th></tr>
 * <tr><td>{@link #REFUSED}</td><td>no</td><td>sends that are not permitted, with a fresh
 *     route</td><td>anything else is refused again</td></tr>
 * <tr><td>{@link #NOT_FOUND}</td><td>no</td><td>sends, with a fresh route</td><td>a route may be
 *     older than the topic</td></tr>
 * <tr><td>{@link #UNAVAILABLE}</td><td>no</td><td>yes, elsewhere first</td><td>it was not sent, or
 *     its receiver does not serve now</td></tr>
 * <tr><td>{@link #OVERLOADED}</td><td>no</td><td>if the broker was busy: yes, later</td><td>where
 *     the bounds of this client are reached, only the caller can send less</td></tr>
 * <tr><td>{@link #UNCERTAIN}</td><td>perhaps</td><td>reads: yes; sends: unless {@link
 *     ProducerOptions#resendUncertain} is false; other changes: never</td><td>a second try can do
 *     it twice</td></tr>
 * <tr><td>{@link #CLOSED}</td><td>no</td><td>never</td><td>this client or producer was
 *     closed</td></tr>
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
