package dev.waggle.manager.core.reading.forecast;

/** The version of an object on which a plan is based. */
public record ObjectVersion(String type, String id, String name, long version) {}
