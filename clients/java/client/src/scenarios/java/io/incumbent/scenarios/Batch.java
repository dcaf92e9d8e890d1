package io.incumbent.scenarios;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A generated transaction that calls {@code Term.fenced} for each item and catches its failure.
 *
 * @param declines whether the transaction marks the invoice of a failed item with JPA
 */
record Batch(List<Item> items, boolean declines, boolean programmatic) {

    enum Step {
        JDBC_READ,
        JDBC_INSERT,
        JDBC_DEBIT,
        JPA_LOAD,
        JPA_QUERY,
        JPA_DEBIT,
        JPA_PERSIST,
        JPA_CHANGE,
        JPA_FLUSH,
        PUBLISH,
        DEFER_INSERT,
        FLUSH_DEFERRED
    }

    enum Ending {
        RETURN,
        EXCEPTION,
        SQL_ERROR
    }

    record Item(String id, List<Step> steps, Ending ending) {

        boolean fails() {
            return ending != Ending.RETURN;
        }

        boolean isRecoverable() {
            return JDBC.containsAll(steps) || (READS.containsAll(steps) && ending == Ending.EXCEPTION);
        }
    }

    private static final Set<Step> JDBC = EnumSet.range(Step.JDBC_READ, Step.JDBC_DEBIT);
    private static final Set<Step> READS = EnumSet.of(Step.JDBC_READ, Step.JPA_LOAD);
    private static final Set<Step> DEFERRED = EnumSet.of(Step.DEFER_INSERT, Step.FLUSH_DEFERRED);

    /** Each batch uses only a few kinds of steps, so that one unrecoverable step does not hide all others. */
    static Batch generate(Random random) {
        boolean jdbcOnly = random.nextInt(5) == 0;
        var kinds = jdbcOnly ? List.copyOf(JDBC) : choose(List.of(Step.values()), random.nextInt(2, 6), random);
        var endings = List.of(Ending.RETURN, Ending.RETURN, Ending.RETURN, Ending.EXCEPTION, Ending.SQL_ERROR);
        var items = IntStream.range(0, random.nextInt(2, 6))
                .mapToObj(i -> new Item(
                        "item" + i,
                        choose(kinds, random.nextInt(4), random),
                        choose(endings, 1, random).get(0)))
                .toList();
        return new Batch(items, !jdbcOnly && random.nextBoolean(), random.nextBoolean());
    }

    boolean mustCommit() {
        boolean hasUnknownResource = items.stream().anyMatch(item -> !Collections.disjoint(item.steps(), DEFERRED));
        return items.stream().filter(Item::fails).allMatch(item -> item.isRecoverable() && !hasUnknownResource);
    }

    private static <T> List<T> choose(List<T> choices, int count, Random random) {
        return Stream.generate(() -> choices.get(random.nextInt(choices.size())))
                .limit(count)
                .toList();
    }
}
