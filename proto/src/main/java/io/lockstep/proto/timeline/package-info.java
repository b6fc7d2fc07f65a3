/**
 * Reads the records of sites, and compares the histories of two sites by their timelines. The server and the client both
 * use it, on any thread.
 */
package io.lockstep.proto.timeline;
