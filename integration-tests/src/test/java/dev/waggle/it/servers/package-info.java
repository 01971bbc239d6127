/** {@code waggle.ear} on Payara Server, WildFly and Open Liberty, each on a machine of its own. */
package dev.waggle.it.servers;
