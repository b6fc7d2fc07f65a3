/**
 * The part of the JUnit extension that works with any kind of cluster. JUnit's threads call it. It imports only JUnit
 * and the JDK, because {@code lockstep-isolated} carries a copy of it under another name. This is not an API.
 */
@NullMarked
package io.lockstep.node.junit.internal;

import org.jspecify.annotations.NullMarked;
