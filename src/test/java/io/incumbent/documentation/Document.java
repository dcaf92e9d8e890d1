package io.incumbent.documentation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A Markdown document, with methods that extract its code blocks, links and anchors. Their results do not depend on how
 * paragraphs are wrapped.
 *
 * @param text the content, without the padding that aligns table columns
 */
public record Document(Path path, String text) {

    private static final Pattern CODE_BLOCK =
            Pattern.compile("^```(\\w*)\\n(.*?)^```$", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern INLINE_CODE = Pattern.compile("(`+)([^`]+)\\1");
    private static final Pattern TABLE_ROW = Pattern.compile("^\\|(.*)\\| *$", Pattern.MULTILINE);
    private static final Pattern LINK = Pattern.compile("\\[[^\\]]*]\\(([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("^#{1,6} (.+)$", Pattern.MULTILINE);

    /**
     * A fenced code block.
     *
     * @param language the language tag, or empty for a block that is neither run nor parsed
     */
    public record Block(String language, String text) {}

    public Document {
        text = TABLE_ROW.matcher(text).replaceAll(row -> Matcher.quoteReplacement(withoutPadding(row.group(1))));
    }

    private static String withoutPadding(String cells) {
        return Stream.of(cells.split("(?<!\\\\)\\|", -1))
                .map(cell -> cell.strip().replaceFirst("^:?-+:?$", "-"))
                .collect(Collectors.joining(" | ", "| ", " |"));
    }

    /** Returns the README, the guides for contributors and all pages below {@code docs}. */
    public static List<Document> all() {
        try (var files = Files.walk(Path.of("docs"))) {
            var docs = files.filter(file -> file.toString().endsWith(".md")).sorted();
            return Stream.concat(
                            Stream.of("README.md", "CONTRIBUTING.md", "ARCHITECTURE.md")
                                    .map(Path::of),
                            docs)
                    .map(Document::read)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static Document read(Path path) {
        try {
            return new Document(path, Files.readString(path));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public boolean hasFileName(String name) {
        return path.endsWith(name);
    }

    /** Returns the fenced code blocks in document order. */
    public List<Block> blocks() {
        return CODE_BLOCK
                .matcher(text)
                .results()
                .map(block -> new Block(block.group(1), block.group(2)))
                .toList();
    }

    public String blockStartingWith(String start) {
        return blocks().stream()
                .map(Block::text)
                .filter(block -> block.startsWith(start))
                .findFirst()
                .orElseThrow();
    }

    Stream<String> blocks(String language) {
        return blocks().stream()
                .filter(block -> block.language().equals(language))
                .map(Block::text);
    }

    /** Returns the inline code spans. */
    public List<String> inlineCode() {
        return inlineCode(prose());
    }

    private static List<String> inlineCode(String markdown) {
        return INLINE_CODE
                .matcher(markdown)
                .results()
                .map(code -> code.group(2).replaceAll("\\s+", " "))
                .toList();
    }

    /** Returns the inline code in the first column of the table that has the given entry in that column. */
    public List<String> firstColumnWith(String entry) {
        return Stream.of(prose().split("\n\n"))
                .filter(paragraph -> paragraph.startsWith("|"))
                .map(table -> inlineCode(table.replaceAll(" \\|.*", "")))
                .filter(column -> column.contains(entry))
                .findFirst()
                .orElseThrow(() -> new AssertionError(path + " has no table that lists " + entry));
    }

    public List<String> links() {
        return LINK.matcher(prose()).results().map(link -> link.group(1)).toList();
    }

    /** Returns the anchors that GitHub generates for the headings. */
    public Set<String> anchors() {
        var anchors = new HashSet<String>();
        HEADING.matcher(prose())
                .results()
                .map(heading -> anchor(heading.group(1)))
                .forEach(anchor -> {
                    var unique = anchor;
                    for (int n = 1; !anchors.add(unique); n++) {
                        unique = anchor + "-" + n;
                    }
                });
        return anchors;
    }

    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                .replace(' ', '-');
    }

    private String prose() {
        return CODE_BLOCK.matcher(text).replaceAll("");
    }
}
