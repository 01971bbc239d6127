/** What the kernel reports about this host and its processes. Both runtimes use it. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.adapter.engine.host;
