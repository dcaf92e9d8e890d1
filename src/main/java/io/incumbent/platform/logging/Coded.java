package io.incumbent.platform.logging;

import java.util.Locale;

/** An enum whose constants are stored or published in lowercase. Renaming a constant therefore breaks compatibility. */
public interface Coded {

    String name();

    default String code() {
        return name().toLowerCase(Locale.ROOT);
    }
}
