package dev.waggle.archfixture.rooms.app.second;

import dev.waggle.archfixture.rooms.app.first.UsesTheSecondRoom;

/** Planted: half of a cycle. */
public record UsesTheFirstRoom(UsesTheSecondRoom other) {}
