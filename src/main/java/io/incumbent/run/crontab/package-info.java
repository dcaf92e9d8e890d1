/** Reads a file in the format of crontab(5). Start with {@code CrontabFile}. */
package io.incumbent.run.crontab;
