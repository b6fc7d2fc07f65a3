/** The names of the metadata that the server sends with its responses. The server and the client use them. */
package io.lockstep.proto.metadata;
