/**
 * The protocol between the JMS client and the broker. It uses remoting frames: the request code is
 * a {@link JmsOperation}, the response code is 0 or a {@link JmsError} explained by the remark, and
 * every body is a {@link JmsFields}. Receivers skip unknown fields. {@link JmsProtocol} has the
 * limits, and {@link ResumableLink} implements the client's side.
 *
 * <h2>Finding the broker</h2>
 *
 * <p>All destinations are stored on one broker group, the <em>home group</em>. The client requests
 * (and watches) the route of {@link JmsProtocol#HOME_TOPIC} from a name server and connects to
 * broker id 0 of the group in it. Without a route or a master it retries. Requests are signed with
 * {@link io.waystation.wire.Credentials} like any other.
 *
 * <h2>Connections</h2>
 *
 * <p>Each JMS connection has its own socket, on which the first request is {@code CONNECT}. JMS
 * sessions exist only in the client. The client assigns numbers to consumers, transactions and
 * uploads, and never reuses them within the connection. It acknowledges deliveries by id. Requests
 * may be pipelined and are executed in order. Responses and deliveries are sent in the order in
 * which the broker produced them, and only after all earlier changes are committed. Three kinds of
 * response may be out of order: rejections of malformed or unauthorized requests, responses to
 * {@code FLOW}, {@code BROWSE} and {@code MANAGE} that wait for a queue scan, and successful
 * responses to requests with {@code MESSAGES} that wait for a rate limit.
 *
 * <h2>Failover</h2>
 *
 * <p>A connection's client id, consumers, temporary destinations, unacknowledged deliveries,
 * uploads and transactions are replicated. When the socket closes, a request times out, the master
 * changes or a response is {@link JmsError#RECONNECT}, the client
 *
 * <ol>
 *   <li>closes the socket and ignores whatever else arrives on it;
 *   <li>sends {@code CONNECT} on a new socket, with a higher {@code ATTEMPT}, its last {@code
 *       EPOCH} and the highest delivery id it has received. Later deliveries were lost in transit
 *       and are requeued without increasing their delivery count; earlier ones remain valid;
 *   <li>sends all unanswered requests again, unchanged and in their original order;
 *   <li>grants credit again, because {@code CONNECT} sets every consumer's credit to zero.
 * </ol>
 *
 * <p>A client that is disconnected for too long (see {@link JmsProtocol}) loses all of this
 * replicated state, and {@code CONNECT} returns a higher {@code EPOCH}. Before step 3 the client
 * then discards its deliveries and repeats {@code SET_CLIENT_ID}, {@code CREATE_DESTINATION} and
 * {@code OPEN_CONSUMER} without a {@code SEQUENCE}; these are idempotent. A transaction that lost
 * work fails at commit. Retries still take effect only once.
 *
 * <h2>Request deduplication</h2>
 *
 * <p>Every {@linkplain JmsOperation#isSequenced sequenced} request should carry a {@code SEQUENCE},
 * which starts at 1 and increases in the order of sending on the connection. The broker stores the
 * highest sequence atomically with the request's effects. It does not execute a repeated request
 * but returns the original outcome, success or error. The client must not send a sequence that is
 * {@link JmsProtocol#SEQUENCE_WINDOW} or more above its oldest unanswered one.
 *
 * <h2>Messages</h2>
 *
 * <p>A message is an encoded {@link JmsFields}, the <em>envelope</em>, which the broker stores and
 * delivers unchanged, except for the {@link DeadLetterProperties}. Only {@code DESTINATION} is
 * required; {@link JmsField} lists the rest. A body longer than {@link JmsProtocol#CHUNK_BYTES_MAX}
 * is sent first with {@code WRITE_CHUNK}; its envelope has {@code UPLOAD} and {@code BODY_LENGTH}
 * instead of {@code BODY}, and the receiver fetches it with {@code READ_CHUNK} before
 * acknowledging.
 *
 * <h2>Full destinations</h2>
 *
 * <p>The broker never holds a request back. If {@code SEND}, {@code COMMIT} or {@code XA_END} has
 * {@code BLOCKED_MS} and a destination's policy allows a longer wait, it fails with {@link
 * JmsError#BLOCKED}. The client pauses and sends it again with a new {@code SEQUENCE}. A pipelined
 * {@code SEND} names its predecessor in {@code AFTER}, so that it cannot overtake a blocked one.
 *
 * <h2>Rollback and recover</h2>
 *
 * <p>To redeliver in the original order, the client sends {@code ROLLBACK} with the deliveries that
 * the application has seen, then {@code RECALL} for each of the session's consumers, then {@code
 * FLOW}.
 */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.wire.jms;

import io.waystation.wire.NullMarked;
