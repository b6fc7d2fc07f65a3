/**
 * The JUnit 5 extension that gives a test a real cluster, and undoes all faults after each test method. JUnit calls it.
 * The application must provide junit-jupiter-api.
 */
@NullMarked
package io.lockstep.node.junit;

import org.jspecify.annotations.NullMarked;
