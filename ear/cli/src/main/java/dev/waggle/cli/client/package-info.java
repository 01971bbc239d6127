/** {@code waggle client}: certificates for clients on other machines. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.client;
