package dev.waggle.archfixture.rooms.app.second;

import dev.waggle.archfixture.rooms.app.Wiring;

/** Planted: a package of the app that knows who joins it to the others. */
public record UsesTheWiring(Wiring wiring) {}
