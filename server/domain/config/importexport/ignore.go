package importexport

import (
	"path"
	"slices"
	"strings"
)

// Rule is the reason why a file is left out on purpose. Unlike an invalid file, it doesn't make an import fail.
type Rule string

// The rules.
const (
	RuleSystem Rule = "system file"
	RuleHidden Rule = "hidden"
	RuleBackup Rule = "editor backup"
	// RuleReadme applies only to files that are outside the group folders, and therefore can't be configurations.
	RuleReadme Rule = "documentation"
)

// Ignored is a file, or a folder with all its files, that is left out by a rule.
type Ignored struct {
	Path string `json:"path"`
	Rule Rule   `json:"rule"`
}

// Covers reports whether the file at path p is the ignored file, or is in the ignored folder.
func (i Ignored) Covers(p string) bool { return p == i.Path || strings.HasPrefix(p, i.Path+"/") }

var backupExtensions = []string{".bak", ".orig", ".rej", ".swp", ".swo"}

// Ignore returns the outermost part of the path p that is left out by a rule, and false if there is none. Metadata
// files are hidden, but not left out.
func Ignore(p string) (Ignored, bool) {
	end := -1
	for part := range strings.SplitSeq(p, "/") {
		end += len(part) + 1
		isLast := end == len(p)
		switch {
		case IsSystemFile(part):
			return Ignored{p[:end], RuleSystem}, true
		case dots(part), isLast && IsMetadata(part):
		case strings.HasPrefix(part, "."):
			return Ignored{p[:end], RuleHidden}, true
		case isLast && isBackup(part):
			return Ignored{p, RuleBackup}, true
		}
	}
	return Ignored{}, false
}

func isBackup(name string) bool {
	return strings.HasSuffix(name, "~") || strings.HasPrefix(name, "#") && strings.HasSuffix(name, "#") ||
		slices.Contains(backupExtensions, strings.ToLower(path.Ext(name)))
}

// IsReadme reports whether the file at path p describes a repository, such as README.md or LICENSE.
func IsReadme(p string) bool {
	name := strings.ToUpper(path.Base(p))
	return slices.Contains([]string{"", ".MD", ".TXT", ".RST", ".ADOC"}, path.Ext(name)) &&
		(strings.HasPrefix(name, "README") || strings.HasPrefix(name, "LICENSE") || strings.HasPrefix(name, "CHANGELOG"))
}
