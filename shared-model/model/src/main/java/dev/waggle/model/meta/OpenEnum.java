package dev.waggle.model.meta;

/** An enum that later versions may extend. A name that it lacks reads as its first constant. */
public interface OpenEnum {}
