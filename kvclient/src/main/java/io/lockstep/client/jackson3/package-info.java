/** A JSON codec for Jackson 3, which the application must provide. Any thread may use it. */
@NullMarked
package io.lockstep.client.jackson3;

import org.jspecify.annotations.NullMarked;
