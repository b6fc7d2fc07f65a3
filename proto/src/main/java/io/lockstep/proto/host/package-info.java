/** How to reach a host by its name: for the server and the client, whose modules share only this one. */
package io.lockstep.proto.host;
