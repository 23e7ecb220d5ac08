/**
 * The disk format of a group: the encodings of log entries and state keys, and the values that they
 * hold. Earlier releases read these encodings, so a change needs a new feature level.
 */
@NullMarked
package io.waystation.broker.group.format;

import org.jspecify.annotations.NullMarked;
