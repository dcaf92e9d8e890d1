/** Process tests for the built-in proxy and the documented load balancers. */
package io.incumbent.process.routing;
