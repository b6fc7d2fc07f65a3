/** Opens gRPC channels to any host name, and probes ports. The server and the client both use it, on any thread. */
package io.lockstep.proto.host;
