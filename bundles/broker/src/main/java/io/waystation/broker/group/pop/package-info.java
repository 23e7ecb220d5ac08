/** POP consumption: deliveries, acknowledgements, invisible times and long polls. */
@NullMarked
package io.waystation.broker.group.pop;

import org.jspecify.annotations.NullMarked;
