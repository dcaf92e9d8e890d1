package io.incumbent;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Tracks which test class started each thread, because concurrent classes log to the same categories. Registered in
 * {@code META-INF/services}.
 */
public final class TestClassTracker implements BeforeAllCallback, AfterAllCallback {
    private static final ThreadLocal<@Nullable String> TEST_CLASS = new InheritableThreadLocal<>();

    /** Returns the name of the test class that started this thread, or null if none did. */
    public static @Nullable String current() {
        return TEST_CLASS.get();
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        TEST_CLASS.set(context.getRequiredTestClass().getName());
    }

    @Override
    public void afterAll(ExtensionContext context) {
        TEST_CLASS.remove();
    }
}
