package io.incumbent.cli;

import io.incumbent.cli.syntax.CommandTree;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Lists the commands with their options, arguments and exit codes, for the compatibility baseline. */
public final class CliEntries {

    private final Set<String> entries = new TreeSet<>();

    private CliEntries() {}

    public static Set<String> collect() {
        var collector = new CliEntries();
        collector.addCommand("incumbent", CommandTree.complete().getCommandSpec());
        return collector.entries;
    }

    private void addCommand(String path, CommandSpec command) {
        var required = new TreeSet<String>();
        for (var option : command.options()) {
            for (var name : option.names()) {
                addArgument(path + " " + name, option);
            }
            if (option.required()) {
                required.add(option.longestName());
            }
        }
        for (var positional : command.positionalParameters()) {
            var name = "argument " + positional.index().min();
            addArgument(path + " " + name, positional);
            if (positional.required()) {
                required.add(name);
            }
        }
        entries.add(path + " requires " + required);
        command.usageMessage().exitCodeList().keySet().forEach(code -> entries.add(path + " exit code " + code));
        command.subcommands().forEach((name, child) -> addCommand(path + " " + name, child.getCommandSpec()));
    }

    private void addArgument(String path, ArgSpec argument) {
        entries.add(path + " " + (argument.arity().max() == 0 ? "flag" : argument.auxiliaryTypes()[0].getSimpleName()));
        if (argument.isMultiValue()) {
            entries.add(path + " repeatable");
        }
        if (argument.completionCandidates() != null) {
            argument.completionCandidates().forEach(value -> entries.add(path + " = " + value));
        }
    }
}
