/** JMS message selectors, evaluated by the embedded artemis-selector library. */
@NullMarked
package io.waystation.broker.jms.selector;

import org.jspecify.annotations.NullMarked;
