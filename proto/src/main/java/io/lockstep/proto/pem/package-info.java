/** The one reader of certificates and keys, for the server and the client. Not part of the API. Any thread. */
package io.lockstep.proto.pem;
