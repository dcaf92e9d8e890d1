package io.incumbent.election;

/**
 * The monotonically increasing number that PostgreSQL assigns to each period of leadership. It serves as the fencing
 * token. Terms are not consecutive, so the difference between two of them has no meaning.
 *
 * @param number a positive number, or zero if no term has been granted yet
 */
public record Term(long number) implements Comparable<Term> {

    /** The value before the first term is granted. */
    public static final Term NONE = new Term(0);

    /** The highest number that the stores accept, which has 18 digits. */
    public static final long MAX_NUMBER = 999_999_999_999_999_999L;

    public Term {
        if (number < 0) {
            throw new IllegalArgumentException("term must not be negative, got " + number);
        }
    }

    public boolean isGreaterThan(Term other) {
        return number > other.number;
    }

    @Override
    public int compareTo(Term other) {
        return Long.compare(number, other.number);
    }

    @Override
    public String toString() {
        return Long.toString(number);
    }
}
