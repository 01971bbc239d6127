/** The specs of networks, of attachments to them and of published ports. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.spec.network;
