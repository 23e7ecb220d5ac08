@NullMarked
package io.waystation.controller.metadata;

import org.jspecify.annotations.NullMarked;
