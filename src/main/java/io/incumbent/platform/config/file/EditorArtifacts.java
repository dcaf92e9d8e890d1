package io.incumbent.platform.config.file;

import io.incumbent.platform.config.SettingNames;
import io.incumbent.platform.config.TextFile;
import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.ConfigValue;
import jakarta.annotation.Priority;
import java.util.Iterator;
import java.util.LinkedHashSet;
import org.jspecify.annotations.Nullable;

/**
 * Removes the invisible characters that editors leave in a configuration file: a UTF-8 byte order mark, which SmallRye
 * Config treats as part of the first key, and whitespace around a value. An environment variable is trimmed only
 * if it ends with the carriage return of a Windows file. Registered in {@code META-INF/services}.
 */
@Priority(100) // Runs directly on the sources, so that profiles and expressions see the corrected keys.
public final class EditorArtifacts implements ConfigSourceInterceptor {

    @Override
    public @Nullable ConfigValue getValue(ConfigSourceInterceptorContext context, String name) {
        var value = context.proceed(name);
        var marked = context.proceed(TextFile.BYTE_ORDER_MARK + name); // The key may be the first in its file.
        if (marked != null
                && isFromFile(marked)
                && (value == null || marked.getSourceOrdinal() > value.getSourceOrdinal())) {
            value = marked.withName(name);
        }
        if (value == null || value.getValue() == null) {
            return value;
        }
        var text = value.getValue();
        boolean shouldTrim = (isFromFile(value) || text.endsWith("\r")) && !text.equals(text.strip());
        return shouldTrim && !SettingNames.isLiteral(name) ? value.withValue(text.strip()) : value;
    }

    @Override
    public Iterator<String> iterateNames(ConfigSourceInterceptorContext context) {
        var names = new LinkedHashSet<String>();
        context.iterateNames().forEachRemaining(name -> names.add(TextFile.withoutByteOrderMark(name)));
        names.remove("");
        return names.iterator();
    }

    private static boolean isFromFile(ConfigValue value) {
        return value.getValue() != null && String.valueOf(value.getSourceName()).contains("[source=file:");
    }
}
