/**
 * The commands that manage users and roles, and turn authentication on and off. They run on the command's thread, and
 * are created from the table in {@code CommandTable}.
 */
@NullMarked
package io.lockstep.cli.auth;

import org.jspecify.annotations.NullMarked;
