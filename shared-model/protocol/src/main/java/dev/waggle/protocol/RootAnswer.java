package dev.waggle.protocol;

/**
 * The answer to {@code GET /waggle/v1/ca}, which needs no authentication.
 *
 * @param certificate the root CA as PEM text: exactly the bytes that the join tokens' digest covers
 */
public record RootAnswer(String certificate) {}
