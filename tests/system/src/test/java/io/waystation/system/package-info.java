/**
 * Shared fixtures of the system tests, which run real server processes under unmodified clients.
 * The tests are in one subpackage per feature.
 */
@NullMarked
package io.waystation.system;

import org.jspecify.annotations.NullMarked;
