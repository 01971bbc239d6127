package dev.waggle.archfixture.runtimes.adapter.engine.process;

import dev.waggle.archfixture.runtimes.adapter.engine.docker.Containers;

/** Planted: a runtime that depends on the other. */
public record ProcessKnowsDocker(Containers containers) {}
