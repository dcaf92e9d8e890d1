/**
 * Implements {@code incumbent check}, which tests the configuration against the real stores and delivery targets
 * without changing anything. A running instance runs none of these checks. Start with {@code Checklist}.
 *
 * <p>{@code app.CheckCommand} starts Quarkus without listening or joining the election, so the same constructors
 * validate the settings as in an instance. The classes have four jobs:
 *
 * <ul>
 *   <li><b>Running.</b> {@code Checklist} selects one {@code Check} for each store, target and port, and {@code
 *       CheckRunner} runs them concurrently, each with a time limit.
 *   <li><b>Reporting.</b> {@code Report} prints each {@code Result} and {@code Setting}, and {@code Redaction} removes
 *       the secrets.
 *   <li><b>Checking the stores.</b> See the {@code store} package.
 *   <li><b>Checking the rest.</b> {@code ConfigChecks} and {@code StartupWarnings} cover the settings, and the other
 *       classes cover the targets, the authentication, the ports, the local files and a crontab.
 * </ul>
 *
 * <p>The rules and messages belong to the packages that enforce them at startup. The checks reuse them through
 * read-only classes: {@code SchemaInspection}, {@code LeaseInspection}, {@code TargetProbe} and {@code KeySetProbe}.
 */
package io.incumbent.check;
