/** The dialog that describes the cluster's load balancer. */
@NullMarked
package io.waystation.webapp.ui.lifecycle.balancer;

import org.jspecify.annotations.NullMarked;
