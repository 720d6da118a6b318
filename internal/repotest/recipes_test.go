package repotest

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The tests of the SDKs take their settings from the recipes on this page, so that users get the tested behaviour.
const (
	recipesPage = "docs/connect.md"
	sdkTests    = "e2e/sdk"
)

func readText(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

// recipeOf returns the code blocks of a section of recipesPage, and of its subsections.
func recipeOf(t *testing.T, heading string) string {
	t.Helper()
	_, section, _ := strings.Cut(readText(t, recipesPage), "\n## "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	code := strings.Join(markdownFence.FindAllString(section, -1), "\n")
	if code == "" {
		t.Fatalf("%s has no recipe under %q", recipesPage, heading)
	}
	return code
}

// sdkFiles returns the contents of the programs and settings in folders of sdkTests, by their paths.
func sdkFiles(t *testing.T, folders []string) map[string]string {
	t.Helper()
	files := map[string]string{}
	extensions := []string{".go", ".py", ".mjs", ".java", ".properties", ".yml", ".sh"}
	for _, folder := range folders {
		err := filepath.WalkDir(filepath.Join(sdkTests, folder), func(path string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case entry.Name() == "node_modules":
				return fs.SkipDir
			case slices.Contains(extensions, filepath.Ext(path)):
				files[filepath.ToSlash(path)] = readText(t, path)
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return files
}

func TestOnlyOneFileOfAnSDKTestCreatesSettings(t *testing.T) {
	for _, sdk := range []struct{ folder, file, creates string }{
		{"go", "recipe/recipe.go", `ClientConfig\b`},
		{"python", "recipe.py", `ClientConfig|GRPCConfig|\bconfig\.\w+`},
		{"node", "recipe.mjs", `Nacos(Config|Naming)Client`},
		{"java", "src/Recipe.java", `new Properties\(|create\w+Service\((args|"|address|server)`},
	} {
		creates := regexp.MustCompile(sdk.creates)
		files := sdkFiles(t, []string{sdk.folder})
		only := sdkTests + "/" + sdk.folder + "/" + sdk.file
		if !creates.MatchString(files[only]) {
			t.Errorf("%s has no match for %s", only, creates)
		}
		for path, content := range files {
			if found := creates.FindString(content); found != "" && path != only {
				t.Errorf("%s has %q, want it to get its settings from %s", path, found, only)
			}
		}
	}
}

// TestGoSDKTestHasTheSettingsOfItsRecipe is needed because a compiled program can't run its recipe.
func TestGoSDKTestHasTheSettingsOfItsRecipe(t *testing.T) {
	chosenByTests := []string{"NamespaceId", "Username", "Password", "CacheDir", "LogDir", "LogLevel", "TimeoutMs", "AppName", "AppConnLabels"}
	settingsIn := func(code string) map[string]string {
		_, literal, _ := strings.Cut(code, "constant.ClientConfig{")
		literal, _, _ = strings.Cut(literal, "ServerConfigs:")
		settings := map[string]string{}
		for _, field := range regexp.MustCompile(`(\w+):\s+([^,\n]+)`).FindAllStringSubmatch(literal, -1) {
			if !slices.Contains(chosenByTests, field[1]) {
				settings[field[1]] = field[2]
			}
		}
		return settings
	}
	got, want := settingsIn(readText(t, sdkTests+"/go/recipe/recipe.go")), settingsIn(recipeOf(t, "Go"))
	if len(want) == 0 || !maps.Equal(got, want) {
		t.Errorf("the test has the settings %v, and %s has %v, want the same ones", got, recipesPage, want)
	}
}

// Reasons for which a test may have a setting that its recipe lacks.
const (
	isAddress = "an address, login, namespace, group or folder"
	isWait    = "a timeout, or the time for which a framework delays what the SDK has already received"
	isSubject = "an optional feature that a check is about"
	isUnused  = "turns off a part of the framework that this process doesn't use"
)

// jvmSettings describe the tests whose settings are spread over properties, options and setters.
var jvmSettings = []struct {
	heading string
	folders []string
	// setting matches a setting. Its first group that isn't empty is the name.
	setting string
	// exceptions has the reasons by name.
	exceptions map[string]string
}{
	{"Java", []string{"java"}, `\b(?:p|properties|settings)\.(?:put|setProperty)\("([^"]+)"`, map[string]string{
		"configLongPollTimeout":     isWait,
		"nacos.remote.client.grpc.": isWait,
	}},
	{"Spring Cloud Alibaba", []string{"spring", "spring-cloud", "legacy"}, `\b((?:spring\.cloud|spring\.config|ribbon)\.[\w.-]+)(?:=|: )`, map[string]string{
		"spring.cloud.nacos.config.server-addr":         isAddress,
		"spring.cloud.nacos.config.group":               isAddress,
		"spring.cloud.nacos.discovery.server-addr":      isAddress,
		"spring.cloud.nacos.discovery.group":            isAddress,
		"spring.cloud.nacos.discovery.ip":               isAddress,
		"spring.cloud.nacos.config.timeout":             isWait,
		"spring.cloud.nacos.discovery.watch-delay":      isWait,
		"spring.cloud.loadbalancer.cache.enabled":       isWait,
		"ribbon.ServerListRefreshInterval":              isWait,
		"spring.cloud.loadbalancer.nacos.enabled":       isSubject,
		"spring.cloud.nacos.discovery.weight":           isSubject,
		"spring.cloud.nacos.discovery.metadata.zone":    isSubject,
		"spring.cloud.nacos.discovery.cluster-name":     isSubject,
		"spring.cloud.nacos.discovery.register-enabled": isUnused,
		"spring.cloud.nacos.config.enabled":             isUnused,
		"spring.cloud.gateway.enabled":                  isUnused,
	}},
	{"Dubbo", []string{"dubbo", "legacy"}, `"nacos://" \+ server \+ "\?([\w.-]+)=|\b(?:application|center|registry|metadata)\.set(\w+)\(`, map[string]string{
		"Address":            isAddress,
		"Username":           isAddress,
		"Password":           isAddress,
		"Group":              isAddress,
		"ConfigFile":         isAddress,
		"delay-notification": isWait,
		"MetadataType":       isSubject,
		"QosEnable":          isUnused,
	}},
}

func TestJVMTestsHaveNoSettingThatTheirRecipeLacks(t *testing.T) {
	for _, sdk := range jvmSettings {
		recipe := recipeOf(t, sdk.heading)
		unused := maps.Clone(sdk.exceptions)
		for path, content := range sdkFiles(t, sdk.folders) {
			for _, match := range regexp.MustCompile(sdk.setting).FindAllStringSubmatch(content, -1) {
				name := strings.Join(match[1:], "")
				delete(unused, name)
				isInRecipe := strings.Contains(recipe, name+"=") || strings.Contains(recipe, `"`+name+`"`)
				if !isInRecipe && sdk.exceptions[name] == "" {
					t.Errorf("%s sets %s, want it in the recipe %q of %s", path, name, sdk.heading, recipesPage)
				}
			}
		}
		for name := range unused {
			t.Errorf("no test of %s sets %s, want its exception removed", sdk.heading, name)
		}
	}
}

func TestSpringTestsStartAsTheirRecipeDoes(t *testing.T) {
	recipe := recipeOf(t, "Spring Cloud Alibaba")
	options := regexp.MustCompile(`-D\S+`).FindAllString(recipe, -1)
	if len(options) == 0 {
		t.Fatalf("%s has no Java option for Spring", recipesPage)
	}
	for _, script := range []string{"spring/run.sh", "spring-cloud/run.sh"} {
		for _, option := range options {
			if !strings.Contains(readText(t, sdkTests+"/"+script), option) {
				t.Errorf("%s lacks the recipe's option %s", script, option)
			}
		}
	}
	_, bootstrap, _ := strings.Cut(readText(t, sdkTests+"/legacy/resources/bootstrap.yml"), "\n")
	bootstrap, _, _ = strings.Cut(bootstrap, "---\n")
	bootstrap = strings.NewReplacer("${check.server}", "127.0.0.1:8848", "${check.password}", "${NACOS_PASSWORD}").Replace(bootstrap)
	if !strings.Contains(recipe, "```yaml\n"+bootstrap+"```") {
		t.Errorf("%s lacks the tested bootstrap.yml:\n%s", recipesPage, bootstrap)
	}
}
