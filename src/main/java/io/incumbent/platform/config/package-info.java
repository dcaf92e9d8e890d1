/**
 * Provides the configuration support that all packages share: validation, text files, secrets and the identity of this
 * instance. Each setting is declared in the {@code @ConfigMapping} interface of the package that uses it. Start with
 * {@code ConfigKeys} and {@code ConfigRules}.
 */
package io.incumbent.platform.config;
