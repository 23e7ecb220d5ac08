/** Quick start examples that send and receive messages through a running node. */
@NullMarked
package io.waystation.quickstart;

import org.jspecify.annotations.NullMarked;
