/** Load under which a server is killed, and the checks of what is found afterwards. */
@NullMarked
package io.waystation.system.drill;

import org.jspecify.annotations.NullMarked;
