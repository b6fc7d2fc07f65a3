/**
 * Output that all of the project's commands format alike. It is in the client's module because every command depends on
 * that module, but it is not part of the client's API.
 */
@NullMarked
package io.lockstep.text;

import org.jspecify.annotations.NullMarked;
