/**
 * Keeps an archive in S3, or in a server with the same API. A node finds this module on its class path; nobody calls it.
 */
@NullMarked
package io.lockstep.s3;

import org.jspecify.annotations.NullMarked;
