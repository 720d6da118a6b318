package repotest

import (
	"regexp"
	"strings"
	"testing"
)

// measuredFigure matches sizes and rates. Times are left out, because the same ones are also limits and defaults.
var measuredFigure = regexp.MustCompile(`\d[\d,.]*(?: MiB|/s)\b`)

// TestReadmesRepeatNoMeasuredFigure keeps each figure beside its method, so that a new run has to update only one page.
func TestReadmesRepeatNoMeasuredFigure(t *testing.T) {
	if !measuredFigure.MatchString(readMarkdown(t, "docs/performance.md")) {
		t.Fatalf("docs/performance.md has no figures, want some that match %s", measuredFigure)
	}
	for _, page := range []string{"README.md", "README.zh.md"} {
		if figures := measuredFigure.FindAllString(readMarkdown(t, page), -1); figures != nil {
			t.Errorf("%s has the figures %q, want a link to docs/performance.md instead", page, figures)
		}
	}
}

var commitHash = regexp.MustCompile(`[\s(][0-9a-f]{7,8}\b`)

// TestManualNamesNoCommits checks that a newcomer meets no commit hash.
func TestManualNamesNoCommits(t *testing.T) {
	for _, page := range markdownFiles(t) {
		isManual := strings.HasPrefix(page, "docs/") || strings.HasPrefix(page, "README")
		if !isManual {
			continue
		}
		for _, word := range commitHash.FindAllString(readMarkdown(t, page), -1) {
			if strings.ContainsAny(word, "abcdef") && strings.ContainsAny(word, "0123456789") {
				t.Errorf("%s has %q, want commit hashes only in the changelog", page, word)
			}
		}
	}
}
