/** Request processors for JMS clients. */
@NullMarked
package io.waystation.broker.remoting.jms;

import org.jspecify.annotations.NullMarked;
