/**
 * The certificates and keys of a port: read from their files, checked, and read again when the files change. New
 * connections use the new certificates, and open connections continue while their certificates are trusted. The package
 * also decides whom a port admits, and generates self-signed certificates. The client port and the peer port call this
 * package on their event loops.
 */
@NullMarked
package io.lockstep.node.base.tls;

import org.jspecify.annotations.NullMarked;
