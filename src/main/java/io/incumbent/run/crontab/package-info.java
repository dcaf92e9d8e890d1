/**
 * Reads a file in the format of crontab(5). Start with {@code CrontabFile}.
 *
 * <ul>
 *   <li><b>Syntax.</b> {@code CrontabParser} passes each line to {@code Comments}, {@code Assignment} or {@code
 *       JobLine}, and the columns of a job to {@code TimeFields}, {@code Users} and {@code Command}.
 *   <li><b>Names.</b> {@code JobNames} derives a default name from {@code ProgramName} and a hash of the line.
 *   <li><b>The host.</b> {@code Host} has what the file does not define, and {@code CronDaemon} detects that cron runs
 *       the same file. Names and digests never depend on either, so that all hosts agree on them.
 * </ul>
 *
 * <p>Where Debian's cron and cronie read a line differently, the parser follows Debian and warns. {@code
 * CrontabDifferentialTest} compares it with the real daemon. No message quotes a command or the value of a variable, or
 * a column that would be part of the command if an earlier one were missing.
 */
package io.incumbent.run.crontab;
