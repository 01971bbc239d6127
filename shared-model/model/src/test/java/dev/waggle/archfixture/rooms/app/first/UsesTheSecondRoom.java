package dev.waggle.archfixture.rooms.app.first;

import dev.waggle.archfixture.rooms.app.second.UsesTheFirstRoom;

/** Planted: half of a cycle. */
public record UsesTheSecondRoom(UsesTheFirstRoom other) {}
