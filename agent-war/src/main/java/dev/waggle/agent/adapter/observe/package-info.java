/** The agent's health check, and the filter that refuses all HTTP requests to it. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.adapter.observe;
