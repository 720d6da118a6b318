package input

import (
	"encoding/base64"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/content/format"
)

// javaYAML is a Java program that parses YAML as Spring Boot does: with SnakeYAML's safe constructor and
// without timestamps, and then visits all values, which fails if one contains itself. For each base64 input line it prints "refused", or "read" and the first value in
// base64.
const javaYAML = `
import java.nio.file.*;
import java.util.*;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.*;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

public class Read {
    static Object flatten(Object value) {
        if (value instanceof Map) ((Map<?, ?>) value).values().forEach(Read::flatten);
        if (value instanceof Collection) ((Collection<?>) value).forEach(Read::flatten);
        return value;
    }

    public static void main(String[] args) throws Exception {
        for (String line : Files.readAllLines(Path.of(args[0]))) {
            LoaderOptions load = new LoaderOptions();
            load.setAllowDuplicateKeys(false);
            DumperOptions dump = new DumperOptions();
            Yaml yaml = new Yaml(new SafeConstructor(load), new Representer(dump), dump, load, new Resolver() {
                @Override public void addImplicitResolver(Tag tag, Pattern pattern, String first, int limit) {
                    if (tag != Tag.TIMESTAMP) super.addImplicitResolver(tag, pattern, first, limit);
                }
            });
            try {
                Object last = null;
                for (Object doc : yaml.loadAll(new String(Base64.getDecoder().decode(line), "UTF-8"))) last = flatten(doc);
                if (last instanceof Map) last = ((Map<?, ?>) last).values().iterator().next();
                System.out.println("read " + Base64.getEncoder().encodeToString(String.valueOf(last).getBytes("UTF-8")));
            } catch (YAMLException | ClassCastException | StackOverflowError e) {
                System.out.println("refused");
            }
        }
    }
}`

// readAsSpring parses each content with SnakeYAML. read[i] is false if it was rejected.
func readAsSpring(t *testing.T, contents []string) (values []string, read []bool) {
	t.Helper()
	java, err := exec.LookPath("java")
	if err != nil {
		t.Skip("SKIPPED: java is not installed: apt-get install default-jdk-headless")
	}
	jar := filepath.Join(jars(t), "snakeyaml-2.2.jar")
	dir := t.TempDir()
	source, data := filepath.Join(dir, "Read.java"), filepath.Join(dir, "input")
	lines := make([]string, len(contents))
	for i, c := range contents {
		lines[i] = base64.StdEncoding.EncodeToString([]byte(c))
	}
	for name, text := range map[string]string{source: javaYAML, data: strings.Join(lines, "\n")} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	out, err := exec.CommandContext(t.Context(), java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", jar, source, data).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %.500s", err, out)
	}
	for line := range strings.Lines(string(out)) {
		word, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		b, err := base64.StdEncoding.DecodeString(value)
		if err != nil || word != "read" && word != "refused" {
			t.Fatalf("unexpected output of java: %.200s", line)
		}
		values, read = append(values, string(b)), append(read, word == "read")
	}
	if len(values) != len(contents) {
		t.Fatalf("%d of %d contents were read", len(values), len(contents))
	}
	return values, read
}

// TestYAMLCheckAgreesWithSnakeYAML generates random YAML from significant tokens and compares the
// verdicts.
func TestYAMLCheckAgreesWithSnakeYAML(t *testing.T) {
	t.Parallel()
	r := rand.New(rand.NewPCG(1, 2))
	parts := []string{"a", "b: ", "c:", "\n", "\n", "\n  ", "\n  ", "\n- ", "- ", " ", "\t", "1", `"x"`, "'y'", "[", "]", "{", "}", ", ", "# z", "|", ">", "&n ", "*n", "!t ", "---\n", "?", "é", "\u00a0"}
	var contents []string
	for range 8_000 {
		text := "k: "
		for range 1 + r.IntN(10) {
			text += parts[r.IntN(len(parts))]
		}
		contents = append(contents, text)
	}
	_, read := readAsSpring(t, contents)
	refused, missed, strict := 0, 0, 0
	for i, text := range contents {
		problems := format.Check(format.YAML, []byte(text))
		if !read[i] {
			refused++
			if len(problems) == 0 {
				if missed++; missed <= 30 {
					t.Errorf("Spring refuses %q, which has no problem here", text)
				}
			}
		}
		for _, p := range problems {
			if p.Severity == format.Error && read[i] {
				if strict++; strict <= 30 {
					t.Errorf("Spring reads %q, which has the error %s: %s", text, p.Code, p.Text)
				}
				break
			}
		}
	}
	t.Logf("%d of %d are refused; missed %d, too strict %d", refused, len(contents), missed, strict)
}
