package io.lockstep.examples;

import picocli.CommandLine.Option;

/** The option of the examples that share a prefix between two sites. */
final class SecondSiteOption {
    @Option(
            names = "--with",
            paramLabel = "HOST:PORT[,...]",
            defaultValue = "127.0.0.1:12379,127.0.0.1:12479,127.0.0.1:12579",
            description = "Client addresses of a second site that accepts writes. Default: the local site b, or ports"
                    + " 12379, 12479 and 12579 of 127.0.0.1.")
    String endpoints = "";
}
