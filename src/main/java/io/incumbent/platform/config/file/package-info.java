/**
 * Reads and checks the configuration files before Quarkus starts. Start with {@code ConfigFiles}. {@code DotEnvFile}
 * and {@code Interpolation} parse the syntax of Docker Compose's {@code .env} files.
 */
package io.incumbent.platform.config.file;
