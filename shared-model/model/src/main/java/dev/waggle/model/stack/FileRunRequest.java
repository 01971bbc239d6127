package dev.waggle.model.stack;

/**
 * A run of a service as the Compose files have it.
 *
 * @param name of the job
 * @param project as for a deploy. Only the service's own image must be stored
 */
public record FileRunRequest(String name, RunRequest run, DeployRequest project) {}
