/** Decides which tasks may use a cluster volume, and which agent calls its CSI plugin. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.deciders.csi;
