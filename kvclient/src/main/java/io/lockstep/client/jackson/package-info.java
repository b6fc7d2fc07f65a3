/** A JSON codec for Jackson 2, which the application must provide. Any thread may use it. */
@NullMarked
package io.lockstep.client.jackson;

import org.jspecify.annotations.NullMarked;
