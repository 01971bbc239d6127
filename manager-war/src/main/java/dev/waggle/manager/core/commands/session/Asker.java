package dev.waggle.manager.core.commands.session;

import dev.waggle.model.id.ConsoleSessionId;
import java.util.Optional;

/**
 * Who asks for a change of the sessions.
 *
 * @param actor as the history names callers
 * @param session by which a person asks; empty for the API socket
 */
public record Asker(String actor, Optional<ConsoleSessionId> session) {}
