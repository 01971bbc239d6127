package dev.waggle.archfixture.rooms.app;

/** What no package below it may know. */
public record Wiring() {}
