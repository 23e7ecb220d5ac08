/** Parses user-entered timestamps, and escapes untrusted text for logs and terminals. */
@NullMarked
package io.waystation.launcher.text;

import org.jspecify.annotations.NullMarked;
