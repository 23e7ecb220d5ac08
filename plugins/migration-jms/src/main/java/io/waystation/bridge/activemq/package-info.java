/** The import of ActiveMQ Classic's configuration (docs/design/jms.md#importing-activemq). */
@NullMarked
package io.waystation.bridge.activemq;

import org.jspecify.annotations.NullMarked;
