/** Undeletes topics and consumer groups, holds their messages, and expires their deletions. */
@NullMarked
package io.waystation.broker.group.undelete;

import org.jspecify.annotations.NullMarked;
