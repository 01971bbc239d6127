package dev.waggle.manager.core.commands.session;

import dev.waggle.model.id.ConsoleSessionId;
import java.util.Optional;

/**
 * The caller of a request that changes console sessions.
 *
 * @param actor the caller's name in the history
 * @param session the caller's console session; empty for the API socket
 */
public record Requester(String actor, Optional<ConsoleSessionId> session) {}
