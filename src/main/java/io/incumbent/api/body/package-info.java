/**
 * Reads request bodies within limits that keep clients from exhausting the memory of an instance or stalling it. Start
 * with {@code BodyReader}.
 */
package io.incumbent.api.body;
