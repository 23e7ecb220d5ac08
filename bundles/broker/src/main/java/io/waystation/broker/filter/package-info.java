/** Tag and SQL92 message filters. */
@NullMarked
package io.waystation.broker.filter;

import org.jspecify.annotations.NullMarked;
