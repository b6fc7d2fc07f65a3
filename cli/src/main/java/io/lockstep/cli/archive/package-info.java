/**
 * The commands that read an archive, and the options by which other commands use one. Only {@code ArchiveOptions} and
 * {@code ArchiveCommand} may be loaded without the server's classes.
 */
@NullMarked
package io.lockstep.cli.archive;

import org.jspecify.annotations.NullMarked;
