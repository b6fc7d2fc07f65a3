/**
 * The commands of {@code kv site}, which set up standbys, change the leading site, and recover the changes of a lost
 * site. They run on the command's thread, and are created from the table in {@code CommandTable}.
 */
@NullMarked
package io.lockstep.cli.site;

import org.jspecify.annotations.NullMarked;
