package dev.waggle.model.stack;

import java.util.List;

/**
 * The request and the answer of {@code stop}, {@code start} and {@code restart}.
 *
 * @param services full names. A request without any means the whole stack
 */
public record ServiceNames(List<String> services) {}
