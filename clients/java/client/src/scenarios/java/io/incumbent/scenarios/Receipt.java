package io.incumbent.scenarios;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Convert;
import jakarta.persistence.Converter;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.List;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;

/** An entity with JSON values that Hibernate does not copy. */
@Entity
public class Receipt {

    /** Hibernate considers a record immutable, even if its components are not. */
    public record Tags(List<String> names) {}

    /** Hibernate does not copy a JSON value whose class has a converter, even if only another attribute uses it. */
    public static class Label {
        public String text = "";
    }

    @Converter
    public static class LabelConverter implements AttributeConverter<Label, String> {
        @Override
        public @Nullable String convertToDatabaseColumn(@Nullable Label label) {
            return label == null ? null : label.text;
        }

        @Override
        public @Nullable Label convertToEntityAttribute(@Nullable String text) {
            if (text == null) {
                return null;
            }
            var label = new Label();
            label.text = text;
            return label;
        }
    }

    @Id
    int id;

    @JdbcTypeCode(SqlTypes.JSON)
    @Nullable
    Tags tags;

    @JdbcTypeCode(SqlTypes.JSON)
    @Nullable
    Label label;

    @Convert(converter = LabelConverter.class)
    @Nullable
    Label caption;
}
