package io.incumbent.documentation;

import java.time.Duration;
import java.util.Optional;

/**
 * A configuration key, as declared by a method of a {@code @ConfigMapping} interface.
 *
 * @param key the full key, with an asterisk in place of a name that the user chooses
 * @param mapping the top-level interface that declares the key
 * @param type the return type of the method, without a surrounding {@code Optional}
 * @param description the Javadoc of the method as one line of Markdown, without its block tags
 */
public record Setting(String key, Class<?> mapping, Class<?> type, Optional<String> defaultValue, String description) {

    boolean isDuration() {
        return type == Duration.class;
    }
}
