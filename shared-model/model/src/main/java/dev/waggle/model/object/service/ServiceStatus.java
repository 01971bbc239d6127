package dev.waggle.model.object.service;

/** A service's task counts. Computed for API responses, and not stored. */
public record ServiceStatus(long runningTasks, long desiredTasks, long completedTasks) {}
