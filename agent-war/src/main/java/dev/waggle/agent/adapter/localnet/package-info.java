/**
 * The local mode of networks at work: aliases on one engine, and a forwarder for published ports.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.adapter.localnet;
