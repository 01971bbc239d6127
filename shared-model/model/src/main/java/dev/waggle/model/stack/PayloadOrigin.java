package dev.waggle.model.stack;

/** Records which file or variable supplied the data of the named secret or config. */
public record PayloadOrigin(Input input, boolean secret, String name) {}
