/** Reads what other programs keep on the machine of the user: Git, logins and .dockerignore. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.local;
