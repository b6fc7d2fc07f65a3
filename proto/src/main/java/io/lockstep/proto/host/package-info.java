/**
 * Decides whether an address means TLS, opens gRPC channels to any host name and reconnects them, and probes ports. The
 * server and the client both use it, on any thread.
 */
package io.lockstep.proto.host;
