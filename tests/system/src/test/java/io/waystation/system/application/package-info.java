/** Tests of what application developers use: the client's dependencies and the test broker. */
@NullMarked
package io.waystation.system.application;

import org.jspecify.annotations.NullMarked;
