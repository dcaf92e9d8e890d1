package io.incumbent;

import com.sun.source.tree.CaseTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.ReturnTree;
import com.sun.source.tree.SwitchExpressionTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which parameters a Java file binds to a SQL statement, without running it. Starting at each use of the
 * constant, it follows the value through {@code with} calls, conditional and switch expressions, local variables, and
 * methods that take the statement as their first argument. Such a method is in the same file or in one of the binders.
 */
final class ParameterBindings {

    private static final Map<String, TreePath> TREES = new ConcurrentHashMap<>();

    private final TreePath root;
    private final List<TreePath> binders;

    /** @param binders the sources of the classes that bind parameters for other classes */
    ParameterBindings(String source, List<String> binders) {
        this.root = treeOf(source);
        this.binders = binders.stream().map(ParameterBindings::treeOf).toList();
    }

    private static TreePath treeOf(String source) {
        return TREES.computeIfAbsent(source, ParameterBindings::parse);
    }

    private static TreePath parse(String source) {
        var file = SimpleJavaFileObject.forSource(URI.create("string:///Source.java"), source);
        var task =
                (JavacTask) ToolProvider.getSystemJavaCompiler().getTask(null, null, null, null, null, List.of(file));
        try {
            return new TreePath(task.parse().iterator().next());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the names that are bound, with one list for each use of the constant. */
    List<List<String>> of(String constant) {
        return followUses(constant, root, List.of(), List.of()).toList();
    }

    private Stream<List<String>> followUses(String variable, TreePath scope, List<String> bound, List<TreePath> calls) {
        return find(scope, IdentifierTree.class)
                .filter(path -> path.getLeaf().toString().equals(variable))
                .flatMap(use -> follow(use, bound, calls));
    }

    /**
     * Follows a statement to the expression that uses it.
     *
     * @param calls the calls that have passed the statement to another method, innermost last
     */
    private Stream<List<String>> follow(TreePath value, List<String> bound, List<TreePath> calls) {
        var parent = value.getParentPath();
        return switch (parent.getLeaf()) {
            case ParenthesizedTree _, ConditionalExpressionTree _, CaseTree _, SwitchExpressionTree _ ->
                follow(parent, bound, calls);
            case MemberSelectTree select
            when select.getIdentifier().contentEquals("with") -> {
                var call = (MethodInvocationTree) parent.getParentPath().getLeaf();
                var name = (LiteralTree) call.getArguments().getFirst();
                yield follow(parent.getParentPath(), append(bound, (String) name.getValue()), calls);
            }
            case VariableTree variable -> followUses(variable.getName().toString(), methodOf(parent), bound, calls);
            case MethodInvocationTree call
            when call.getMethodSelect() instanceof IdentifierTree callee ->
                followInto(methods(List.of(root), callee.getName()), bound, append(calls, parent));
            case MethodInvocationTree call
            when call.getMethodSelect() instanceof MemberSelectTree callee
                    && callee.getIdentifier().toString().startsWith("bind") ->
                followInto(methods(binders, callee.getIdentifier()), bound, append(calls, parent));
            case ReturnTree _
            when !calls.isEmpty() -> follow(calls.getLast(), bound, calls.subList(0, calls.size() - 1));
            default -> Stream.of(bound);
        };
    }

    private Stream<List<String>> followInto(Stream<TreePath> methods, List<String> bound, List<TreePath> calls) {
        return methods.flatMap(method -> followUses(firstParameter(method), method, bound, calls));
    }

    private static Stream<TreePath> methods(List<TreePath> files, CharSequence name) {
        return files.stream()
                .flatMap(file -> find(file, MethodTree.class))
                .filter(path -> ((MethodTree) path.getLeaf()).getName().contentEquals(name));
    }

    private static String firstParameter(TreePath method) {
        var parameters = ((MethodTree) method.getLeaf()).getParameters();
        return parameters.isEmpty() ? "" : parameters.getFirst().getName().toString();
    }

    private static TreePath methodOf(TreePath path) {
        return path.getLeaf() instanceof MethodTree ? path : methodOf(path.getParentPath());
    }

    private static Stream<TreePath> find(TreePath scope, Class<? extends Tree> type) {
        var found = new ArrayList<TreePath>();
        new TreePathScanner<@Nullable Void, @Nullable Void>() {
            @Override
            public @Nullable Void scan(@Nullable Tree tree, @Nullable Void unused) {
                if (type.isInstance(tree)) {
                    found.add(new TreePath(getCurrentPath(), tree));
                }
                return super.scan(tree, null);
            }
        }.scan(scope, null);
        return found.stream();
    }

    private static <T> List<T> append(List<T> list, T element) {
        return Stream.concat(list.stream(), Stream.of(element)).toList();
    }
}
