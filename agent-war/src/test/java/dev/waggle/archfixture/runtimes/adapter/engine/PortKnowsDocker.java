package dev.waggle.archfixture.runtimes.adapter.engine;

import dev.waggle.archfixture.runtimes.adapter.engine.docker.Containers;

/** Planted: a port that names one of its implementations. */
public record PortKnowsDocker(Containers containers) {}
