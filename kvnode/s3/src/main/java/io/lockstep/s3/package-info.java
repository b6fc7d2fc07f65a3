/**
 * Stores an archive in S3, or in a server with the same API. A node finds this module on its class path; no code calls
 * it directly.
 */
@NullMarked
package io.lockstep.s3;

import org.jspecify.annotations.NullMarked;
