package dev.waggle.archfixture.runtimes.adapter.engine.host;

import dev.waggle.archfixture.runtimes.adapter.engine.docker.Containers;

/** Planted: a class of the host that depends on a runtime. */
public record HostKnowsDocker(Containers containers) {}
