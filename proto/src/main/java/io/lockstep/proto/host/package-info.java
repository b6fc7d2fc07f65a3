/** Opens gRPC channels to any host name. The server and the client both use it, on any thread. */
package io.lockstep.proto.host;
