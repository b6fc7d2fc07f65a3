/** Reads certificates and keys, for the server and the client. Not part of the API. Any thread may call it. */
package io.lockstep.proto.pem;
