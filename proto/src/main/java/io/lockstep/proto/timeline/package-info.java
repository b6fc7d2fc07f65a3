/** What two sites share, by their timelines: for the server and the client, whose modules share only this one. */
package io.lockstep.proto.timeline;
