/** The simplified API of JMS 2.0, implemented on the classic API. */
@NullMarked
package io.waystation.jms.context;

import io.waystation.wire.NullMarked;
