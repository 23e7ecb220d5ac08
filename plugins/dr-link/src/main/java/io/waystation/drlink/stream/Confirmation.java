package io.waystation.drlink.stream;

import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.SiteEpoch;

/**
 * A mirror's statement that its site has committed a prefix of this replica's log.
 *
 * @param epoch the site epoch of both logs
 * @param point the end of the committed prefix
 * @param receivedNs when the statement arrived, on this node's monotonic clock. A connected mirror
 *     repeats it every 100 ms, even if its disk has stalled and the point does not advance
 */
public record Confirmation(SiteEpoch epoch, LogPoint point, long receivedNs) {}
