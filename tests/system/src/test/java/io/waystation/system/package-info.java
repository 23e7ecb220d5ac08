/** System tests, which run real server processes under unmodified clients and kill them. */
@NullMarked
package io.waystation.system;

import org.jspecify.annotations.NullMarked;
