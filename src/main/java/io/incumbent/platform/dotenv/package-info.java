/**
 * Parses the syntax of Docker Compose's {@code .env} files. It knows nothing about Incumbent's settings. Start with
 * {@link io.incumbent.platform.dotenv.Assignment}.
 */
package io.incumbent.platform.dotenv;
