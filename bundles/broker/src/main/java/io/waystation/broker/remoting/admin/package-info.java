/** Request processors for administration tools. */
@NullMarked
package io.waystation.broker.remoting.admin;

import org.jspecify.annotations.NullMarked;
