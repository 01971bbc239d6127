/** The agent's health check, and the filter that refuses all HTTP requests to it. */
@NullMarked
package dev.waggle.agent.adapter.observe;

import org.jspecify.annotations.NullMarked;
