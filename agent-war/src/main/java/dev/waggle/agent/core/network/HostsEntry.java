package dev.waggle.agent.core.network;

/** A line in a task's {@code /etc/hosts}, while the engine would answer that name wrongly. */
public record HostsEntry(String name, String ip) {}
