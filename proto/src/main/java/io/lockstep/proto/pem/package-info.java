/**
 * Reads certificates and keys, and judges the other side's certificates, for the server and the client. It also creates
 * certificates for development and tests. Not part of the API. Any thread may call it.
 */
package io.lockstep.proto.pem;
