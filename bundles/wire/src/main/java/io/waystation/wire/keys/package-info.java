/** Reads the files of a client's trusted certificates and of its own key. */
@NullMarked
package io.waystation.wire.keys;

import io.waystation.wire.NullMarked;
