/** The swarm's members, roles, certificates and settings. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.membership.cluster;
