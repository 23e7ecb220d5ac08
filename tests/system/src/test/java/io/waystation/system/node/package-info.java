/** Tests of one node's ports, access control, resource limits and handling of damaged files. */
@NullMarked
package io.waystation.system.node;

import org.jspecify.annotations.NullMarked;
