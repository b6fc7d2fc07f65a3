/** Rules for reading large ranges in pieces. The server, the client and the command line use them. */
package io.lockstep.proto.range;
