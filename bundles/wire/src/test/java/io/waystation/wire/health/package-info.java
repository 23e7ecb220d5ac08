@org.jspecify.annotations.NullMarked
package io.waystation.wire.health;
