package dev.waggle.model.object.service;

/** Numbers of tasks; only in answers. */
public record ServiceStatus(long runningTasks, long desiredTasks, long completedTasks) {}
