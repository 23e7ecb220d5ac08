/** Exposes the package-private name server to tests in other packages. */
@NullMarked
package io.waystation.nameserver;

import org.jspecify.annotations.NullMarked;
