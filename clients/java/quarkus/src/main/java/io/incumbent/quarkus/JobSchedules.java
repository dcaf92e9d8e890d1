package io.incumbent.quarkus;

import java.lang.reflect.Method;

/** The state of the application's scheduler. There is no such bean without a scheduler. */
interface JobSchedules {

    /** Returns whether the method has schedules, but the scheduler runs none of them. */
    boolean isSwitchedOff(Method method);
}
