package dev.waggle.model.object.node;

/** A plugin of an engine. */
public record PluginDescription(String type, String name) {}
