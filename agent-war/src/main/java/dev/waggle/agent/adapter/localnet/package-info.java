/** Local network mode: aliases on one engine, and a forwarder for published ports. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.adapter.localnet;
