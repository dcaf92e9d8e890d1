/** A proxy that understands the stores' wire protocols, and makes a client vanish at a chosen byte. */
package io.incumbent.stores.wire;
