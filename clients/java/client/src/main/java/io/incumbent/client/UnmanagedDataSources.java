package io.incumbent.client;

import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;

/** Warns about data sources whose transactions the framework does not share. This class is for framework modules. */
public final class UnmanagedDataSources {

    /** Holds classes, because an application may create a wrapper for each call. */
    private final Set<Class<?>> reported = ConcurrentHashMap.newKeySet();

    public void warnOnce(DataSource dataSource) {
        if (reported.add(dataSource.getClass())) {
            Log.log(
                    Level.WARNING,
                    "Term.fenced was called with a " + dataSource.getClass().getName()
                            + " that no transaction manager uses. Writes through any other data source, including"
                            + " one that it wraps, are not fenced. If the work makes such writes, as with JPA, pass"
                            + " the data source that they use.");
        }
    }
}
