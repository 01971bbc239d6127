package dev.waggle.model.image;

/** The result of adding an image: {@code aux} in the last line of the answer. */
public record ImageAdded(String name, long size) {}
