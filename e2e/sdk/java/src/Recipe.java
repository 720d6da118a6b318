package nacre.sdk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Gives the clients their settings, by reading those of the recipe in docs/connect.md. */
public final class Recipe {
    private static final String MANUAL = "docs/connect.md";
    private static final Pattern CODE = Pattern.compile("(?ms)^## Java\n.*?^```java\n(.*?)^```");
    private static final Pattern SETTING = Pattern.compile("p\\.put\\(\"([^\"]+)\", (.*)\\);");
    private static final List<String> CHOSEN_BY_TESTS = List.of("serverAddr", "namespace", "username", "password");

    /** Returns the recipe's settings with other addresses, and without its namespace and login. */
    public static Properties properties(String addresses) {
        Matcher code = CODE.matcher(readManual());
        if (!code.find()) {
            throw new IllegalStateException(MANUAL + " has no recipe for Java");
        }
        Properties p = new Properties();
        for (Matcher setting = SETTING.matcher(code.group(1)); setting.find(); ) {
            if (!CHOSEN_BY_TESTS.contains(setting.group(1))) {
                p.put(setting.group(1), unquote(setting.group(2)));
            }
        }
        p.put("serverAddr", addresses);
        return p;
    }

    private static String unquote(String literal) {
        if (!literal.matches("\"[^\"]*\"")) {
            throw new IllegalStateException(MANUAL + " has the value " + literal + ", expected a string literal");
        }
        return literal.substring(1, literal.length() - 1);
    }

    /** The programs run in different folders of the repository. */
    private static String readManual() {
        Path folder = Path.of("").toAbsolutePath();
        while (!Files.exists(folder.resolve(MANUAL)) && folder.getParent() != null) {
            folder = folder.getParent();
        }
        try {
            return Files.readString(folder.resolve(MANUAL));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
