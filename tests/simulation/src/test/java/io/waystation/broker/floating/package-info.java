@NullMarked
package io.waystation.broker.floating;

import org.jspecify.annotations.NullMarked;
