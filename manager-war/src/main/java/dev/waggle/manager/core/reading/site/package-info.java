/** What the answers of sites mean, for a person and for a deploy. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.reading.site;
