/**
 * The commands that inspect and maintain a running cluster: members, endpoints, alarms, compaction and upgrades. They
 * run on the command's thread, and are created from the table in {@code CommandTable}.
 */
@NullMarked
package io.lockstep.cli.admin;

import org.jspecify.annotations.NullMarked;
