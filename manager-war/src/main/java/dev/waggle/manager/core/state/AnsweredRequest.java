package dev.waggle.manager.core.state;

import java.util.Optional;

/**
 * The stored result of a forwarded request, which keeps a retry from being applied twice.
 *
 * @param requestId chosen at random by the manager that forwarded it
 * @param result the command's result as text; empty if it was refused for good
 */
public record AnsweredRequest(String requestId, Optional<String> result) {}
