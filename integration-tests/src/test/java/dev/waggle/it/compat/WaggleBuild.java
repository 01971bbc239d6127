package dev.waggle.it.compat;

import java.nio.file.Path;

/** A build of Waggle: its {@code bin/waggle} script and the node directory that it runs. */
public record WaggleBuild(Path script, Path node) {}
